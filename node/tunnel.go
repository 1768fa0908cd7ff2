package node

import (
	"context"
	"fmt"
	"net"
	"sync/atomic"

	"caucus/cluster"
	"caucus/cluster/reach"
	"caucus/cluster/tunnel"
	"caucus/internal/advice"
)

// addresses are the URLs at which others call this node.
type addresses struct {
	*reach.Public                 // URLs from --public-url, an ngrok agent and the local network
	tunnel         *tunnel.Tunnel // the node's own tunnel, or nil
	restartCommand func(setting, value string) string
	cluster        atomic.Pointer[cluster.Cluster] // notified when a URL changes
}

func (a *addresses) changed() {
	if c := a.cluster.Load(); c != nil {
		c.Changed()
	}
}

// URL returns the address on the Internet, or "".
func (a *addresses) URL() string {
	if a.tunnel != nil {
		if url, _ := a.tunnel.State(); url != "" {
			return url
		}
	}
	return a.Public.URL()
}

// findAddresses tracks this node's local and public URLs until ctx ends, and opens a tunnel if c.Tunnel is set.
func (n *Node) findAddresses(ctx context.Context, c Config) (*addresses, error) {
	a := &addresses{restartCommand: c.restartCommand}
	given := c.PublicURL
	if c.Tunnel != "" {
		// Requests through a tunnel come from 127.0.0.1, as local ones do. Give the tunnel its own port, so that the server
		// can tell them apart without trusting HTTP headers, which can be forged.
		entrance, err := n.machine.Listen("127.0.0.1:0")
		if err != nil {
			return nil, fmt.Errorf("there is no port for the tunnel: %w. %w", err, advice.CloseTunnel)
		}
		n.onClose(entrance.Close)
		go n.port.http.Serve(entrance)
		t, err := tunnel.Open(ctx, tunnel.Config{
			Server: c.Tunnel, Node: entrance.Addr().(*net.TCPAddr).AddrPort(), Port: n.port.address().Port,
			PublicURL: given, Folder: n.folder, Changed: a.changed,
		})
		if err != nil {
			return nil, err
		}
		n.onClose(t.Close)
		a.tunnel, given = t, ""
	}
	a.Public = reach.Watch(ctx, n.machine, n.port.address(), given, n.log, a.changed)
	return a, nil
}

// problem returns why the tunnel is down, or nil if it is up or none was requested.
func (a *addresses) problem() (err error) {
	if a.tunnel != nil {
		_, err = a.tunnel.State()
	}
	return err
}

// withTunnel returns the command that starts this node with an address on the Internet.
func (a *addresses) withTunnel() string { return a.restartCommand("tunnel", "srv.us") }

// TunnelNote says that the tunnel is open, or why it is not. Without Config.Tunnel it says nothing.
func (n *Node) TunnelNote() string {
	if n.public.tunnel == nil {
		return ""
	}
	if problem := n.public.problem(); problem != nil {
		return fmt.Sprintf("The tunnel is NOT open: %v\nThis node keeps trying.", problem)
	}
	return fmt.Sprintf("The tunnel is open: anyone on the Internet can query %s\nTo close it, press Ctrl-C and run: %s", n.public.URL(), n.public.restartCommand("tunnel", ""))
}
