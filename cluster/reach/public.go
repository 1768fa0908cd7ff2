// Package reach finds this node's local and public URLs, and safely dials URLs supplied by other members.
package reach

import (
	"context"
	"encoding/json"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"caucus/cluster/machine"
)

// ngrokAgent is the local API of a running ngrok agent, which lists its tunnels.
const ngrokAgent = "http://127.0.0.1:4040"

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
	port, client := listener.(*net.TCPAddr).Port, newClient(m)
	refresh := func() {
		if local := localURL(m, listener); p.local.Swap(local) != local {
			changed()
		}
		if given != "" {
			return
		}
		found := ngrokURL(ctx, m, client, port)
		if before := p.url.Swap(found); before == found || ctx.Err() != nil {
			return
		}
		if changed(); found == "" {
			log.Warn("the ngrok tunnel is gone")
		} else {
			log.Info("found an ngrok tunnel", "url", found)
		}
	}
	refresh() // run once before returning, so that the first join link has the URL
	go func() {
		defer client.CloseIdleConnections()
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

// ngrokURL returns the https tunnel that leads to port of this machine, or "".
func ngrokURL(ctx context.Context, m *machine.Machine, client *http.Client, port int) string {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	for _, path := range []string{"/api/endpoints", "/api/tunnels"} { // older versions of ngrok have only /api/tunnels
		req, err := http.NewRequestWithContext(ctx, http.MethodGet, ngrokAgent+path, nil)
		if err != nil {
			return ""
		}
		resp, err := client.Do(req)
		if err != nil {
			return ""
		}
		var list struct {
			Endpoints []struct {
				URL      string
				Upstream struct{ URL string } // http://localhost:5001
			}
			Tunnels []struct {
				URL    string                `json:"public_url"`
				Config struct{ Addr string } // http://localhost:5001
			}
		}
		_ = json.NewDecoder(io.LimitReader(resp.Body, 1<<20)).Decode(&list) // an error means no tunnels
		resp.Body.Close()
		for _, e := range list.Endpoints {
			if strings.HasPrefix(e.URL, "https://") && leadsHere(m, e.Upstream.URL, port) {
				return strings.TrimRight(e.URL, "/")
			}
		}
		for _, t := range list.Tunnels {
			if strings.HasPrefix(t.URL, "https://") && leadsHere(m, t.Config.Addr, port) {
				return strings.TrimRight(t.URL, "/")
			}
		}
	}
	return ""
}

// leadsHere reports whether target, the destination of an ngrok tunnel, is the given port on this machine.
func leadsHere(m *machine.Machine, target string, port int) bool {
	target = strings.TrimRight(target, "/")
	host, p, _ := net.SplitHostPort(target[strings.LastIndex(target, "/")+1:])
	name, _ := os.Hostname()
	isHere := m.IsLocal("http://"+net.JoinHostPort(host, p)) || host == "host.docker.internal" || strings.EqualFold(host, name)
	return isHere && p == strconv.Itoa(port)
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
