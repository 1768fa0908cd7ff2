package port

import (
	"cmp"
	"fmt"
	"log/slog"
	"net"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
)

// listen opens the node's TCP port. If --listen names none, it tries the last run's port, so that teammates and tunnels
// find the node again, and then 5001 to 5100. It skips the ports of a local model server and of local nodes to join, which
// may not have started yet.
func listen(c Config) (net.Listener, error) {
	host, port, err := net.SplitHostPort(cmp.Or(c.Listen, ":"))
	if err != nil {
		return nil, fmt.Errorf("--listen %s: it must be HOST:PORT, such as 127.0.0.1:5005 or :5005", c.Listen)
	}
	ports := []string{port}
	if port == "" {
		last, _ := c.Folder.ReadFile(portFile) // the file is missing at the first start
		ports[0] = cmp.Or(string(last), "5001")
		for next := 5001; next <= 5100; next++ {
			ports = append(ports, strconv.Itoa(next))
		}
		ports = slices.DeleteFunc(ports, func(port string) bool { return c.callsLocalPort(port, string(last)) })
	}
	for _, port := range ports {
		// macOS lets us bind a port on all interfaces while another program, such as a Flask app, has it on 127.0.0.1.
		// Local requests would then reach that program.
		if host == "" && c.Machine.Listens("127.0.0.1:"+port, time.Second) {
			err = fmt.Errorf("port %s is in use", port)
			continue
		}
		var l net.Listener
		if l, err = c.Machine.Listen(net.JoinHostPort(host, port)); err == nil {
			_, port, _ := net.SplitHostPort(l.Addr().String())
			if err := c.Folder.WriteOrRetry(portFile, []byte(port)); err != nil {
				log := cmp.Or(c.Log, slog.Default())
				log.Warn("saving the port failed, so it may change at the next start", "error", err)
			}
			return l, nil
		}
	}
	return nil, fmt.Errorf("%w: choose another address with --listen, such as :5205", err)
}

// callsLocalPort reports whether a port of this machine belongs to the node's model server, or to a node that it joins.
func (c Config) callsLocalPort(port, lastPort string) bool {
	isOwn := func(l identity.Link) bool { return isOwnLink(l, c.Folder, lastPort) }
	called := slices.DeleteFunc(slices.Clone(c.Join), isOwn)
	withoutScheme := strings.TrimPrefix(strings.TrimPrefix(c.ServerURL, "http://"), "https://")
	if server, err := url.Parse("http://" + withoutScheme); err == nil {
		called = append(called, identity.Link{URL: "http://" + server.Host})
	}
	hasPort := func(l identity.Link) bool { return strings.HasSuffix(l.URL, ":"+port) && c.Machine.IsLocal(l.URL) }
	return slices.ContainsFunc(called, hasPort)
}

// withLoopback adds a listener on 127.0.0.1 if l has only another address. Commands and the web UI need one, so that
// the password never leaves the machine. It has the same port, if that is free.
func withLoopback(c Config, l net.Listener) ([]net.Listener, error) {
	if ip := l.Addr().(*net.TCPAddr).IP; ip.IsUnspecified() || ip.Equal(net.IPv4(127, 0, 0, 1)) {
		return []net.Listener{l}, nil
	}
	port := strconv.Itoa(portOf(l))
	if !c.callsLocalPort(port, port) && !c.Machine.Listens("127.0.0.1:"+port, time.Second) {
		if local, err := c.Machine.Listen("127.0.0.1:" + port); err == nil {
			return []net.Listener{l, local}, nil
		}
	}
	local, err := c.Machine.Listen("127.0.0.1:0")
	if err != nil {
		return nil, fmt.Errorf("opening a port for local commands: %w", err)
	}
	return []net.Listener{l, local}, nil
}

func portOf(l net.Listener) int { return l.Addr().(*net.TCPAddr).Port }

// isOwnLink reports whether a join link points to this node itself: it has the team's token and the node's last port, and
// is not the address of a known teammate.
func isOwnLink(link identity.Link, folder *state.Folder, lastPort string) bool {
	token, _ := folder.Token()
	isOfTeam := link.Token != nil && *link.Token == token
	return isOfTeam && strings.HasSuffix(link.URL, ":"+lastPort) && !slices.Contains(cluster.MemberURLs(folder), link.URL)
}

const portFile = "port" // file in the state directory with the port of the last start
