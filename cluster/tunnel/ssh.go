package tunnel

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"time"

	"golang.org/x/crypto/ssh"
	"golang.org/x/sync/errgroup"
)

// maxVisits is how many connections pass at a time. For each, SSH keeps up to 2 MB that the node has not read.
const maxVisits = 160

func (s server) hold(ctx context.Context, t *Tunnel) error {
	c := t.config
	conn, err := (&net.Dialer{Timeout: c.Patience}).DialContext(ctx, "tcp", s.address())
	if err != nil {
		return s.silent(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, hangUp := context.WithCancel(ctx)
	defer hangUp()
	context.AfterFunc(ctx, func() { conn.Close() })

	client, err := s.login(impatient{conn, c.Patience}, c)
	if err != nil {
		return err
	}
	visits := client.HandleChannelOpen("forwarded-tcpip") // client.Listen refuses srv.us, which sends a name for an IP
	running.Go(func() { passAll(ctx, visits, c.Node.String()) })
	running.Go(func() { keepAlive(ctx, client, c.Patience*2/5) })
	if c.PublicURL != "" {
		return s.holdPort(client, t)
	}
	return s.holdName(client, t)
}

// forward asks the server to pass on those who come to one of its ports (RFC 4254, 7.1).
func forward(client *ssh.Client, host string, port int) (ok bool, err error) {
	ok, _, err = client.SendRequest("tcpip-forward", true, ssh.Marshal(struct {
		Host string
		Port uint32
	}{host, uint32(port)}))
	return ok, err
}

// advisedPort is the one that messages name to who has not chosen a port yet.
const advisedPort = 8001

// farEnd returns where a plain sshd is to listen: at the port of the public URL. A URL without a port belongs to a
// web server there, which finds the node at localhost, with the port that it has here.
func (c Config) farEnd() (host string, port int) {
	if c.PublicURL == "" {
		return "", advisedPort
	}
	if u, err := url.Parse(c.PublicURL); err == nil && u.Port() != "" {
		port, _ = strconv.Atoi(u.Port()) // Parse has checked it
		return "", port                  // all of its addresses
	}
	return "localhost", cmp.Or(c.Port, int(c.Node.Port()))
}

// holdPort asks a plain sshd for the port of the public URL.
func (s server) holdPort(client *ssh.Client, t *Tunnel) error {
	host, port := t.config.farEnd()
	if ok, _ := forward(client, host, port); !ok {
		return fmt.Errorf(`%s does not pass on its port %d, which may be in use. Name another one in --public-url. `+
			`In authorized_keys there, permitlisten must have the same port. `+
			`If the server gives out addresses itself, start with --public-url=`, s.host, port)
	}
	t.opened(t.config.PublicURL)
	client.Wait()
	return s.broke()
}

// printedAddress finds the address in a line such as those of srv.us and localhost.run, but no link of a greeting.
var printedAddress = regexp.MustCompile(`(?:^\s*|^\d+: |^https?: |tunneled with .*, |^forwarding .*)(https?://` + hostAndPort + `)/?(?:,|\s|$)`)

// holdName asks for a tunnel at a server that prints the address. It may print another one later.
func (s server) holdName(client *ssh.Client, t *Tunnel) error {
	noAddress := refusal{fmt.Errorf("%s gives no address. For a plain SSH server, name one with a free port: --public-url http://%[1]s:%d",
		s.host, advisedPort)}
	late := time.AfterFunc(t.config.Patience, func() { client.Close() })
	defer late.Stop()
	shell, requests, err := client.OpenChannel("session", nil)
	if err != nil {
		return noAddress
	}
	go ssh.DiscardRequests(requests)
	go io.Copy(io.Discard, shell.Stderr())
	shell.SendRequest("shell", false, nil) // if this fails, so does the next one
	if ok, _ := forward(client, "localhost", 80); !ok {
		return noAddress
	}
	address := ""
	eachLine(shell, func(line string) {
		found := printedAddress.FindStringSubmatch(strings.ToLower(line))
		if found == nil || strings.HasPrefix(address, "https:") && !strings.HasPrefix(found[1], "https:") {
			return
		}
		late.Stop()
		address = found[1]
		t.opened(address)
	})
	if address == "" {
		return noAddress
	}
	client.Wait()
	return s.broke()
}

// impatient is a connection that breaks if nothing comes, as after a laptop has slept.
type impatient struct {
	net.Conn
	patience time.Duration
}

func (c impatient) Read(p []byte) (int, error) {
	c.SetReadDeadline(time.Now().Add(c.patience))
	n, err := c.Conn.Read(p)
	if err != nil {
		c.Close() // for those who wait to write
	}
	return n, err
}

// keepAlive makes the server say something while nobody visits.
func keepAlive(ctx context.Context, client *ssh.Client, every time.Duration) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-time.After(every):
			client.SendRequest("keepalive@openssh.com", true, nil)
		}
	}
}

// passAll connects visitors to the node, whatever address the server names for them.
func passAll(ctx context.Context, visits <-chan ssh.NewChannel, node string) {
	var passing errgroup.Group
	passing.SetLimit(maxVisits)
	for visit := range visits {
		if !passing.TryGo(func() error { return pass(ctx, visit, node) }) {
			visit.Reject(ssh.ResourceShortage, "too many connections")
		}
	}
	passing.Wait() // what failed concerns one visitor
}

func pass(ctx context.Context, visit ssh.NewChannel, node string) error {
	near, err := new(net.Dialer).DialContext(ctx, "tcp", node)
	if err != nil {
		return visit.Reject(ssh.ConnectionFailed, "the node does not answer")
	}
	defer near.Close()
	defer context.AfterFunc(ctx, func() { near.Close() })()
	far, requests, err := visit.Accept()
	if err != nil {
		return err
	}
	defer far.Close()
	go ssh.DiscardRequests(requests)
	go func() {
		io.Copy(near, far)
		near.(*net.TCPConn).CloseWrite() // the answer may still be on its way
	}()
	_, err = io.Copy(far, near)
	return err
}
