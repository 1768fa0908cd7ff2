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

	"caucus/internal/clock"
)

// maxForwarded limits concurrent forwarded connections. For each, SSH buffers up to 2 MB that the node has not read.
const maxForwarded = 160

func (s server) run(ctx context.Context, t *Tunnel) error {
	c := t.config
	conn, err := (&net.Dialer{Timeout: c.Timeout}).DialContext(ctx, "tcp", s.address())
	if err != nil {
		return s.noAnswerError(err)
	}
	var running sync.WaitGroup
	defer running.Wait()
	ctx, disconnect := context.WithCancel(ctx)
	defer disconnect()
	context.AfterFunc(ctx, func() { conn.Close() })

	client, err := s.login(idleTimeoutConn{conn, c.Timeout}, c)
	if err != nil {
		return err
	}
	// Don't use client.Listen: it rejects the connections that srv.us forwards, whose origin is a host name and not an IP.
	channels := client.HandleChannelOpen("forwarded-tcpip")
	running.Go(func() { proxyAll(ctx, channels, c.Node.String()) })
	running.Go(func() { keepAlive(ctx, client, c.Timeout*2/5) })
	if c.PublicURL != "" {
		return s.runFixedPort(client, t)
	}
	return s.runAssignedURL(client, t)
}

// forward asks the server to forward connections from one of its ports (RFC 4254, 7.1).
func forward(client *ssh.Client, host string, port int) (ok bool, err error) {
	ok, _, err = client.SendRequest("tcpip-forward", true, ssh.Marshal(struct {
		Host string
		Port uint32
	}{host, uint32(port)}))
	return ok, err
}

// advisedPort is the port that error messages suggest if the user has not chosen one.
const advisedPort = 8001

// remoteAddress returns where a plain sshd should listen: on the port of the public URL. A URL without a port implies a
// reverse proxy on the server, which expects the node on localhost, at the node's usual port number.
func (c Config) remoteAddress() (host string, port int) {
	if c.PublicURL == "" {
		return "", advisedPort
	}
	if u, err := url.Parse(c.PublicURL); err == nil && u.Port() != "" {
		port, _ = strconv.Atoi(u.Port()) // url.Parse has checked the port
		return "", port                  // listen on all of the server's addresses
	}
	return "localhost", cmp.Or(c.Port, int(c.Node.Port()))
}

// runFixedPort runs a tunnel through a plain sshd, on the port of the public URL, until it breaks.
func (s server) runFixedPort(client *ssh.Client, t *Tunnel) error {
	host, port := t.config.remoteAddress()
	if ok, _ := forward(client, host, port); !ok {
		return fmt.Errorf(`%s does not pass on its port %d, which may be in use. Name another one in --public-url. `+
			`In authorized_keys there, permitlisten must have the same port. `+
			`If the server gives out addresses itself, start with --public-url=`, s.host, port)
	}
	t.opened(t.config.PublicURL)
	client.Wait()
	return s.brokenError()
}

// printedAddress finds the tunnel URL in the output of servers such as srv.us and localhost.run. It skips other links.
var printedAddress = regexp.MustCompile(`(?:^\s*|^\d+: |^https?: |tunneled with .*, |^forwarding .*)(https?://` + hostAndPort + `)/?(?:,|\s|$)`)

// runAssignedURL runs a tunnel through a server that assigns and prints the URL. The server may print a new one later.
func (s server) runAssignedURL(client *ssh.Client, t *Tunnel) error {
	noAddress := refusal{fmt.Errorf("%s gives no address. For a plain SSH server, name one with a free port: --public-url http://%[1]s:%d",
		s.host, advisedPort)}
	late := time.AfterFunc(t.config.Timeout, func() { client.Close() })
	defer late.Stop()
	// Send both requests at once: srv.us ends a session that has no forward after 1 s, which a round trip may take.
	isForwarded := make(chan bool, 1)
	go func() {
		ok, _ := forward(client, "localhost", 80)
		isForwarded <- ok
	}()
	shell, requests, err := client.OpenChannel("session", nil)
	if err != nil {
		return noAddress
	}
	go ssh.DiscardRequests(requests)
	go io.Copy(io.Discard, shell.Stderr())
	shell.SendRequest("shell", false, nil) // if this request fails, no address is printed
	if !<-isForwarded {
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
	return s.brokenError()
}

// idleTimeoutConn is a connection that closes if nothing arrives within the timeout, as after a laptop has slept.
type idleTimeoutConn struct {
	net.Conn
	timeout time.Duration
}

func (c idleTimeoutConn) Read(p []byte) (int, error) {
	c.SetReadDeadline(time.Now().Add(c.timeout))
	n, err := c.Conn.Read(p)
	if err != nil {
		c.Close() // unblock pending writes
	}
	return n, err
}

// keepAlive pings the server, so that an idle tunnel does not time out.
func keepAlive(ctx context.Context, client *ssh.Client, every time.Duration) {
	for clock.Sleep(ctx, every) {
		client.SendRequest("keepalive@openssh.com", true, nil)
	}
}

// proxyAll connects each forwarded connection to the node, ignoring the target address that the server names.
func proxyAll(ctx context.Context, channels <-chan ssh.NewChannel, node string) {
	var passing errgroup.Group
	passing.SetLimit(maxForwarded)
	for channel := range channels {
		if !passing.TryGo(func() error { return proxy(ctx, channel, node) }) {
			channel.Reject(ssh.ResourceShortage, "too many connections")
		}
	}
	passing.Wait() // ignore the error: it concerns a single connection
}

func proxy(ctx context.Context, channel ssh.NewChannel, node string) error {
	local, err := new(net.Dialer).DialContext(ctx, "tcp", node)
	if err != nil {
		return channel.Reject(ssh.ConnectionFailed, "the node does not respond")
	}
	defer local.Close()
	defer context.AfterFunc(ctx, func() { local.Close() })()
	remote, requests, err := channel.Accept()
	if err != nil {
		return err
	}
	defer remote.Close()
	go ssh.DiscardRequests(requests)
	go func() {
		io.Copy(local, remote)
		local.(*net.TCPConn).CloseWrite() // half-close: the node may still be sending its response
	}()
	_, err = io.Copy(remote, local)
	return err
}
