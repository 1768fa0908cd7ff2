// Package simulation gives tests a world of computers with a network in memory and a simulated clock.
//
// Real nodes run on these computers, with Gin, TLS and memberlist. A simulated hour takes about a second, and
// tests run in parallel, since they share no port and no folder. A test can cut and delay network links, put a computer
// behind a home router, give it a tunnel, fill its disk, and kill its programs.
//
//	World ──NewHost──> Host ──Start──> Process ──Machine──> node.Config, agent.Host
//
// Package tests/simulation/laptop runs "caucus serve" on a host, and tests/simulation/scenarios searches for faults with whole teams.
//
// The clock is that of [testing/synctest]. It moves only when every goroutine waits for a channel or a timer. So
// computing takes no time, and a model that should be slow must sleep. A goroutine that waits for a sync.Mutex or for a
// real socket stops the clock.
package simulation

import (
	"net/netip"
	"runtime/debug"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

// Collect garbage less often, which makes tests a fifth faster. Their many nodes allocate a lot but keep little, so the
// default setting would collect very often.
func init() { debug.SetGCPercent(400) }

// deadAfter is how long a simulated TCP connection survives a network outage (see Cut).
const deadAfter = 3 * time.Minute

// A World is a network of hosts.
type World struct {
	t testing.TB

	mu    sync.Mutex       // guards all hosts, lines and connections
	hosts map[string]*Host // keyed by IP address; tunnel servers also by name
	all   []*Host
	names map[string][]*Host // see SetName
	lines map[[2]*Host]*line
}

// A line is a one-way network link from one host to another. The opposite direction is a separate line.
type line struct {
	delay time.Duration
	queue *queue      // nil unless the line is throttled
	cut   *time.Timer // set while the line is cut; times out its connections when it fires
}

// A T is a testing.T with its own simulated network and clock. It cannot have subtests: see RunCase.
type T struct {
	*testing.T
	*World
	// Local is a ready-made process, for tests that need only one computer.
	Local *Process
}

// Run runs a parallel test in a new world. At the end it kills all processes, and fails if a goroutine has leaked.
func Run(t *testing.T, test func(*T)) {
	t.Parallel()
	RunAlone(t, test)
}

// RunAlone is like Run, but not parallel. Tests with images need it: all nodes in the test binary share one decoding
// queue, and synctest does not let one simulated world wake another.
func RunAlone(t *testing.T, test func(*T)) {
	synctest.Test(t, func(t *testing.T) {
		w := &World{t: t, hosts: map[string]*Host{}, names: map[string][]*Host{}, lines: map[[2]*Host]*line{}}
		t.TempDir() // registers the removal of all temporary folders first, so that it runs last, after w.end
		t.Cleanup(w.end)
		test(&T{t, w, w.NewHost("local").Start()})
	})
}

// RunCase is like Run, but starts a named subtest, for table-driven tests.
func RunCase(t *testing.T, name string, test func(*T)) {
	t.Run(name, func(t *testing.T) { Run(t, test) })
}

func (w *World) end() {
	for _, h := range w.all {
		h.killAll()
	}
	time.Sleep(time.Hour) // let all timeouts expire, since the simulated clock stops with the test
}

// A Host is one computer.
type Host struct {
	Name string
	Home string // the folder in which Caucus keeps its files

	world     *World
	address   netip.Addr
	listeners map[uint16]*listener
	conns     map[*conn]bool
	processes []*Process
	lastPort  uint16
	behindNAT bool
	traffic   Traffic
	disk      disk
}

// Traffic is what a host has sent to other hosts, and got from them.
type Traffic struct {
	Sent, Received int64 // bytes, without the headers of TCP
	Calls          int   // number of connections that the host has opened
}

// NewHost adds a computer. All hosts are in one network, and can call each other.
func (w *World) NewHost(name string) *Host {
	h := &Host{Name: name, Home: w.t.TempDir(), world: w, listeners: map[uint16]*listener{}, conns: map[*conn]bool{}, lastPort: 30_000}
	w.mu.Lock()
	defer w.mu.Unlock()
	n := len(w.all)
	h.address = netip.AddrFrom4([4]byte{10, 0, byte(n / 250), byte(1 + n%250)})
	w.hosts[h.address.String()], w.all = h, append(w.all, h)
	return h
}

// Address returns the address of a host in the network.
func (h *Host) Address() netip.Addr { return h.address }

// MoveHome puts a host behind a home router (NAT). It can dial out, but can only be reached through a tunnel.
func (h *Host) MoveHome() {
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	h.behindNAT = true
}

// Traffic returns how many bytes the host has sent and received so far, and how many connections it has opened.
func (h *Host) Traffic() Traffic {
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	return h.traffic
}

// line returns the line from one host to another, creating it if needed. The caller must hold w.mu.
func (w *World) line(from, to *Host) *line {
	key := [2]*Host{from, to}
	if w.lines[key] == nil {
		w.lines[key] = &line{}
	}
	return w.lines[key]
}

// Delay makes all bytes from one host to another take this long. They stay in their order.
func (w *World) Delay(from, to *Host, delay time.Duration) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.line(from, to).delay = delay
}

// A queue is a bottleneck that some lines share. It has no limit, and keeps the order of all their bytes, as a tunnel does.
type queue struct {
	bitsPerSecond int
	empty         time.Time // when it has sent all bytes so far
}

// Throttle limits the total bandwidth from one host to some others.
func (w *World) Throttle(bitsPerSecond int, from *Host, to ...*Host) {
	w.mu.Lock()
	defer w.mu.Unlock()
	shared := &queue{bitsPerSecond: bitsPerSecond}
	for _, h := range to {
		w.line(from, h).queue = shared
	}
}

// arrival takes the line for some bytes, and returns when they arrive.
func (l *line) arrival(size int) time.Time {
	q := l.queue
	if q == nil {
		return time.Now().Add(l.delay)
	}
	wait := max(0, time.Until(q.empty))
	q.empty = time.Now().Add(wait + time.Duration(8*size)*time.Second/time.Duration(q.bitsPerSecond))
	return q.empty.Add(l.delay)
}

// Cut stops all bytes between two hosts, until Mend.
func (w *World) Cut(a, b *Host) {
	w.CutOneWay(a, b)
	w.CutOneWay(b, a)
}

// CutOneWay stops the bytes from one host to another. As in TCP, nobody is told: they arrive after Mend, unless the
// connection has timed out by then. Neither host can open a new connection to the other.
func (w *World) CutOneWay(from, to *Host) {
	w.mu.Lock()
	defer w.mu.Unlock()
	l := w.line(from, to)
	if l.cut != nil || from == to {
		return
	}
	l.cut = time.AfterFunc(deadAfter, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		for _, c := range between(from, to) {
			c.timeOut()
		}
	})
}

// Mend restores the network between two hosts after Cut or CutOneWay.
func (w *World) Mend(a, b *Host) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, l := range []*line{w.line(a, b), w.line(b, a)} {
		if l.cut != nil {
			l.cut.Stop()
			l.cut = nil
		}
	}
	for _, c := range between(a, b) {
		c.wakeReader()
	}
}

// between returns the open ends of all connections between two hosts. The caller must hold World.mu.
func between(a, b *Host) (ends []*conn) {
	for _, pair := range [][2]*Host{{a, b}, {b, a}} {
		for c := range pair[0].conns {
			if c.peer.host == pair[1] {
				ends = append(ends, c)
			}
		}
	}
	return ends
}
