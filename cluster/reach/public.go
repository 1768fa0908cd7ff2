// Package reach finds this node's local and public URLs, and safely dials URLs supplied by other members.
package reach

import (
	"context"
	"log/slog"
	"net"
	"net/netip"
	"strings"
	"sync/atomic"
	"time"

	"caucus/cluster/machine"
)

// Public has the URLs at which others reach this node.
type Public struct{ url, local atomic.Value }

// URL returns the URL for the Internet without a slash at the end, or "" if there is none now.
func (p *Public) URL() string { return p.url.Load().(string) }

// Local returns the URL at which machines on the local network reach this node.
func (p *Public) Local() string { return p.local.Load().(string) }

// Watch tracks the URLs of a listener until ctx ends, and calls changed when one changes: a laptop may move to another
// network, and ngrok may start later or get a new URL. If given is not empty, it is the fixed public URL.
func Watch(ctx context.Context, m *machine.Machine, listener net.Addr, given string, log *slog.Logger, changed func()) *Public {
	p := &Public{}
	p.url.Store(strings.TrimRight(given, "/"))
	ngrok := &ngrokFinder{machine: m, client: newClient(m), port: listener.(*net.TCPAddr).Port}
	refresh := func() {
		if local := localURL(m, listener); p.local.Swap(local) != local {
			changed()
		}
		if given != "" {
			return
		}
		found := ngrok.find(ctx)
		if before := p.url.Swap(found); before == found || ctx.Err() != nil {
			return
		}
		changed()
		if found == "" {
			log.Warn("the ngrok tunnel is gone")
		} else {
			log.Info("found an ngrok tunnel", "url", found)
		}
	}
	refresh() // run once before returning, so that the first join link has the URL
	go func() {
		defer ngrok.client.CloseIdleConnections()
		for {
			select {
			case <-ctx.Done():
				return
			case <-time.After(3 * time.Second):
				refresh()
			}
		}
	}()
	return p
}

// localURL returns the URL at which nodes of the same network reach a listener.
func localURL(m *machine.Machine, listener net.Addr) string {
	address, err := netip.ParseAddrPort(listener.String())
	if err != nil {
		return ""
	}
	ip := address.Addr().Unmap()
	if ip.IsUnspecified() { // the listener is bound to all interfaces
		ip = m.Address()
	}
	return "http://" + netip.AddrPortFrom(ip, address.Port()).String()
}
