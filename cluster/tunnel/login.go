package tunnel

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/user"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/crypto/ssh"

	"caucus/cluster/reach"
	"caucus/cluster/state"
)

// server is an SSH server. The user may be empty.
type server struct{ user, host, port string }

var userHostPort = regexp.MustCompile(`^(?:(\w[\w.+-]*)@)?(\w[\w.-]*|\[[0-9a-fA-F:.]+\])(?::(\d+))?$`)

func parseServer(text string) (server, error) {
	if found := userHostPort.FindStringSubmatch(text); found != nil {
		s := server{found[1], strings.ToLower(found[2]), cmp.Or(found[3], "22")}
		if port, err := strconv.ParseUint(s.port, 10, 16); err == nil && port > 0 {
			return s, nil
		}
	}
	return server{}, fmt.Errorf("%.100q is not a tunnel: use ngrok, cloudflared, or an SSH server such as srv.us or ana@lab.example.org:2222", text)
}

func (s server) address() string { return s.host + ":" + s.port }

// loginName returns the SSH user name. It reveals the local user's name only to their own server (PublicURL is set).
func (s server) loginName(c Config) string {
	me, err := user.Current()
	switch {
	case s.user != "":
		return s.user
	case s.host == "srv.us": // srv.us would look up any other name at GitHub
		return "nomatch"
	case c.PublicURL != "" && err == nil:
		return me.Username[strings.LastIndex(me.Username, `\`)+1:] // Windows puts a domain in front
	}
	return "nokey" // the name that localhost.run expects for anonymous use
}

// login verifies the server's host key, and authenticates with the node's tunnel key.
func (s server) login(conn net.Conn, c Config) (*ssh.Client, error) {
	key, err := ssh.NewSignerFromKey(c.Folder.Key().ForTunnel())
	if err != nil {
		return nil, err
	}
	checked := make(chan error, 1) // result of the first host key check; SSH repeats the check when it rekeys
	noPassword := func(_, _ string, _ []string, _ []bool) ([]string, error) { return nil, nil }
	config := &ssh.ClientConfig{
		User: s.loginName(c),
		Auth: []ssh.AuthMethod{ssh.PublicKeys(key), ssh.KeyboardInteractive(noPassword)},
		HostKeyCallback: func(_ string, _ net.Addr, key ssh.PublicKey) error {
			err := s.checkKey(c.Folder, key)
			if len(checked) == 0 {
				checked <- err
			}
			return err
		},
	}
	client, channels, requests, err := ssh.NewClientConn(conn, s.address(), config)
	if err == nil {
		return ssh.NewClient(client, channels, requests), nil
	}
	if len(checked) == 0 {
		return nil, s.noAnswerError(err)
	}
	if err := <-checked; err != nil {
		return nil, refusal{err}
	}
	if _, broken := errors.AsType[*net.OpError](err); broken || errors.Is(err, io.EOF) {
		return nil, s.brokenError()
	}
	return nil, refusal{fmt.Errorf("%s refuses the login of %s. Add this line to ~/.ssh/authorized_keys there, "+
		"and start again:\n  %s", s.host, config.User, authorizedLine(key.PublicKey(), c))}
}

// authorizedLine returns an authorized_keys line that lets key open the tunnel's port and nothing else. "restrict" alone
// would still allow commands, and "port-forwarding" would allow connections to other machines.
func authorizedLine(key ssh.PublicKey, c Config) string {
	_, port := c.remoteAddress()
	return fmt.Sprintf(`restrict,port-forwarding,command="false",permitlisten="%d",permitopen="none.invalid:1" %s caucus`,
		port, bytes.TrimSpace(ssh.MarshalAuthorizedKey(key)))
}

// serversFile has the fingerprint of each server's key.
const serversFile state.File[map[string]string] = "tunnel-servers.json"

// checkKey trusts a server's host key on first use, and refuses a different one later.
func (s server) checkKey(folder *state.Folder, shown ssh.PublicKey) error {
	inside := shown
	if certificate, ok := shown.(*ssh.Certificate); ok { // compare the key inside, which survives a certificate renewal
		inside = certificate.Key
	}
	key := ssh.FingerprintSHA256(inside)
	path := folder.Path(string(serversFile))
	keys, err := serversFile.Load(folder)
	if errors.Is(err, os.ErrNotExist) {
		keys = map[string]string{}
	} else if err != nil || keys == nil {
		return fmt.Errorf("the host key of %s cannot be checked, because the saved one is damaged. Delete it: %s", s.host, path)
	}
	switch keys[s.address()] {
	case key:
		return nil
	case "", ssh.FingerprintSHA256(shown): // first use, or the saved fingerprint is that of the key's certificate
		keys[s.address()] = key
		text, _ := json.MarshalIndent(keys, "", " ") // cannot fail for a map of strings
		return folder.Write(string(serversFile), text)
	}
	return fmt.Errorf("the host key of %s has changed, so it may be somebody else's server. "+
		"If its owner confirms the %s key %s, delete this file: %s", s.host, inside.Type(), key, path)
}

func (s server) noAnswerError(err error) error {
	return fmt.Errorf("no SSH server answers at %s: %s. Some networks close this port: then start with --tunnel cloudflared or --tunnel ngrok",
		s.address(), reach.NetworkProblem(err))
}

func (s server) brokenError() error { return fmt.Errorf("the connection to %s was lost", s.host) }
