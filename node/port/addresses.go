package port

import (
	"context"
	"fmt"
	"log/slog"
	"net"
	"sync/atomic"

	"caucus/cluster/reach"
	"caucus/cluster/state"
	"caucus/cluster/tunnel"
	"caucus/internal/advice"
)

// AddressConfig says how a port gets an address on the Internet.
type AddressConfig struct {
	PublicURL string        // by default, a local ngrok agent is asked
	Tunnel    string        // tunnel to open: ngrok, cloudflared, or an SSH host; empty for none
	Folder    *state.Folder // has the keys for an SSH tunnel
	Log       *slog.Logger

	IsUnshared bool // the port has no such address, even if an ngrok agent leads to it
}

// Addresses are the URLs at which others call a node.
type Addresses struct {
	public   *reach.Public  // URLs from --public-url, an ngrok agent and the local network
	tunnel   *tunnel.Tunnel // the node's own tunnel, or nil
	entrance net.Listener   // where that tunnel ends
	onChange atomic.Pointer[func()]

	isUnshared bool
}

// WatchAddresses tracks the port's local and public URLs until ctx ends, and opens a tunnel if c.Tunnel is set.
func (p *Port) WatchAddresses(ctx context.Context, c AddressConfig) (*Addresses, error) {
	a := &Addresses{isUnshared: c.IsUnshared}
	given := c.PublicURL
	if c.Tunnel != "" {
		if err := a.openTunnel(ctx, p, c); err != nil {
			return nil, err
		}
		given = "" // the tunnel has it
	}
	a.public = reach.Watch(ctx, p.machine, p.Address(), given, c.Log, a.changed)
	return a, nil
}

// openTunnel gives the tunnel a port of its own. Its requests come from 127.0.0.1, as local ones do, and the server
// must tell them apart without trusting HTTP headers, which can be forged.
func (a *Addresses) openTunnel(ctx context.Context, p *Port, c AddressConfig) error {
	entrance, err := p.machine.Listen("127.0.0.1:0")
	if err != nil {
		return fmt.Errorf("there is no port for the tunnel: %w. %w", err, advice.CloseTunnel)
	}
	go p.http.Serve(entrance)
	t, err := tunnel.Open(ctx, tunnel.Config{
		Server:    c.Tunnel,
		Node:      entrance.Addr().(*net.TCPAddr).AddrPort(),
		Port:      p.Address().Port,
		PublicURL: c.PublicURL,
		Folder:    c.Folder,
		Changed:   a.changed,
	})
	if err != nil {
		entrance.Close()
		return err
	}
	a.tunnel = t
	a.entrance = entrance
	return nil
}

// OnChange sets the function that is called when a URL or the tunnel's state changes.
func (a *Addresses) OnChange(f func()) { a.onChange.Store(&f) }

func (a *Addresses) changed() {
	if f := a.onChange.Load(); f != nil {
		(*f)()
	}
}

// LocalURL returns the address in the local network.
func (a *Addresses) LocalURL() string { return a.public.Local() }

// PublicURL returns the address on the Internet, or "".
func (a *Addresses) PublicURL() string {
	if a.isUnshared {
		return ""
	}
	if a.tunnel != nil {
		if url, _ := a.tunnel.State(); url != "" {
			return url
		}
	}
	return a.public.URL()
}

// HasTunnel reports whether the node has a tunnel of its own, open or not.
func (a *Addresses) HasTunnel() bool { return a.tunnel != nil }

// TunnelProblem returns why the tunnel is down, or nil if it is up or none was requested.
func (a *Addresses) TunnelProblem() error {
	if a.tunnel == nil {
		return nil
	}
	_, err := a.tunnel.State()
	return err
}

// Close closes the tunnel, if there is one.
func (a *Addresses) Close() error {
	if a.tunnel == nil {
		return nil
	}
	defer a.entrance.Close() // Port.Close may have closed it already
	return a.tunnel.Close()
}
