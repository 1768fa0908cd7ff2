package simulation

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"strconv"
	"syscall"
	"time"
)

var loopback = netip.AddrFrom4([4]byte{127, 0, 0, 1})

// backlog is how many connections can wait for Accept. More are refused.
const backlog = 512

// A listener is an open port.
type listener struct {
	process *Process
	address netip.AddrPort
	waiting chan *conn // connections waiting for Accept; closed with the listener
}

// Listen implements machine.Network.
func (p *Process) Listen(address string) (net.Listener, error) {
	h := p.host
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	name, port, err := splitAddress(address)
	if err != nil {
		return nil, err
	}
	if port == 0 {
		port = h.freePort()
	}
	ip := netip.IPv4Unspecified()
	if name == "localhost" {
		ip = loopback
	} else if name != "" {
		ip, _ = netip.ParseAddr(name)
	}
	switch {
	case p.isDead || !ip.IsUnspecified() && !p.Has(ip):
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: syscall.EADDRNOTAVAIL}
	case h.listeners[port] != nil:
		return nil, &net.OpError{Op: "listen", Net: "tcp", Err: syscall.EADDRINUSE}
	}
	h.listeners[port] = &listener{p, netip.AddrPortFrom(ip, port), make(chan *conn, backlog)}
	return h.listeners[port], nil
}

func splitAddress(address string) (host string, port uint16, err error) {
	host, text, err := net.SplitHostPort(address)
	if err != nil {
		return "", 0, err
	}
	number, err := strconv.ParseUint(text, 10, 16)
	return host, uint16(number), err
}

// freePort returns an unused port. The caller must hold World.mu.
func (h *Host) freePort() uint16 {
	for h.lastPort = max(30_000, h.lastPort+1); h.listeners[h.lastPort] != nil; {
		h.lastPort++
	}
	return h.lastPort
}

func (l *listener) Accept() (net.Conn, error) {
	if c, isOpen := <-l.waiting; isOpen {
		return c, nil
	}
	return nil, net.ErrClosed
}

func (l *listener) Addr() net.Addr { return net.TCPAddrFromAddrPort(l.address) }

func (l *listener) Close() error {
	l.process.host.world.mu.Lock()
	defer l.process.host.world.mu.Unlock()
	l.close()
	return nil
}

func (l *listener) close() {
	h := l.process.host
	if h.listeners[l.address.Port()] != l {
		return
	}
	delete(h.listeners, l.address.Port())
	close(l.waiting)
	for c := range l.waiting {
		c.close()
	}
}

// Address returns the host's IP address.
func (p *Process) Address() netip.Addr { return p.host.address }

// Has reports whether ip is loopback or the host's address.
func (p *Process) Has(ip netip.Addr) bool { return ip.IsLoopback() || ip == p.host.address }

// Dial implements machine.Network. It never reaches a real network.
func (p *Process) Dial(ctx context.Context, d *net.Dialer, address string) (net.Conn, error) {
	name, port, err := splitAddress(address)
	if err != nil {
		return nil, err
	}
	to, ip, err := p.host.resolve(name)
	if err == nil && d.Control != nil {
		err = d.Control("tcp", netip.AddrPortFrom(ip, port).String(), nil)
	}
	if err != nil {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: err}
	}
	if d.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d.Timeout)
		defer cancel()
	}
	return p.call(ctx, to, netip.AddrPortFrom(ip, port))
}

// Lookup implements machine.Network.
func (p *Process) Lookup(_ context.Context, name string) (addresses []netip.Addr, err error) {
	w := p.host.world
	w.mu.Lock()
	for _, h := range w.names[name] {
		addresses = append(addresses, h.address)
	}
	w.mu.Unlock()
	if addresses != nil {
		return addresses, nil
	}
	_, ip, err := p.host.resolve(name)
	if err != nil {
		return nil, err
	}
	return []netip.Addr{ip}, nil
}

// SetName makes a DNS name stand for some hosts. A host that dials the name reaches itself if it is one of them, and otherwise
// the first.
func (w *World) SetName(name string, hosts ...*Host) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.names[name] = hosts
}

// resolve finds the host with a name or an address. It is nil for an address that nobody has.
func (h *Host) resolve(name string) (*Host, netip.Addr, error) {
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	ip, notAnAddress := netip.ParseAddr(name)
	switch found := h.world.hosts[name]; {
	case name == "localhost" || ip.IsLoopback():
		return h, loopback, nil
	case found != nil:
		return found, found.address, nil
	case slices.Contains(h.world.names[name], h):
		return h, h.address, nil
	case len(h.world.names[name]) > 0:
		return h.world.names[name][0], h.world.names[name][0].address, nil
	case notAnAddress != nil:
		return nil, ip, &net.DNSError{Err: "no such host", Name: name, IsNotFound: true}
	}
	return nil, ip, nil
}

// call waits until a host is reachable, and connects to it. If address is a loopback address, the call reaches even a host
// behind NAT. That is how a Tunnel forwards requests.
func (p *Process) call(ctx context.Context, to *Host, address netip.AddrPort) (net.Conn, error) {
	for {
		roundTrip, isReached := p.route(to, address.Addr().IsLoopback())
		if !isReached {
			roundTrip = time.Second // retry after a second, as TCP does
		}
		if roundTrip > 0 {
			select {
			case <-ctx.Done():
				return nil, &net.OpError{Op: "dial", Net: "tcp", Err: ctx.Err()}
			case <-time.After(roundTrip):
			}
		}
		if isReached {
			return p.connect(to, address)
		}
	}
}

func (p *Process) route(to *Host, passesRouter bool) (roundTrip time.Duration, isReached bool) {
	h := p.host
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	if p.isDead { // don't wait: connect fails at once for a dead process
		return 0, true
	}
	if to == nil || to.behindNAT && to != h && !passesRouter {
		return 0, false
	}
	there, back := h.world.line(h, to), h.world.line(to, h)
	return there.delay + back.delay, there.cut == nil && back.cut == nil
}

func (p *Process) connect(to *Host, address netip.AddrPort) (net.Conn, error) {
	h, w := p.host, p.host.world
	w.mu.Lock()
	defer w.mu.Unlock()
	if p.isDead {
		return nil, net.ErrClosed
	}
	l := to.listeners[address.Port()]
	isOpen := l != nil && (l.address.Addr().IsUnspecified() || l.address.Addr() == address.Addr())
	if !isOpen || len(l.waiting) == backlog {
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	}
	from := h.address
	if address.Addr().IsLoopback() {
		from = loopback
	}
	near := &conn{host: h, process: p, local: netip.AddrPortFrom(from, h.freePort()), line: w.line(to, h), wake: make(chan struct{}, 1)}
	far := &conn{host: to, process: l.process, local: address, line: w.line(h, to), wake: make(chan struct{}, 1)}
	near.peer, far.peer = far, near
	h.conns[near], to.conns[far] = true, true
	if to != h {
		h.traffic.Calls++
	}
	l.waiting <- far
	return near, nil
}
