package simulation

import (
	"io"
	"net"
	"net/http"

	"caucus/cluster/machine"
)

// A Process is one run of a program on a host. It owns the ports and connections that it opens.
type Process struct {
	// Machine is the host, as the program sees it.
	Machine *machine.Machine

	host     *Host
	isDead   bool
	killed   chan struct{}
	files    snapshot       // the host's files when the process was killed; nil before that
	captured map[any][]byte // bytes sent, per connection or session; nil unless Record was called
}

// Start begins a process.
func (h *Host) Start() *Process {
	p := &Process{host: h, killed: make(chan struct{})}
	p.Machine = &machine.Machine{Network: p, TLS: tunnelTrust, Home: h.Home, Disk: p.write, Owner: h.Name}
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	h.processes = append(h.processes, p)
	return p
}

// Client returns an HTTP client that calls from this process.
func (p *Process) Client() *http.Client {
	transport := p.Machine.Transport(&net.Dialer{})
	transport.DisableKeepAlives = true
	return &http.Client{Transport: transport}
}

// Serve answers HTTP at an address such as 127.0.0.1:0, until the process is killed. It returns the URL.
func (p *Process) Serve(address string, handler http.Handler) string {
	l, err := p.Listen(address)
	if err != nil {
		p.host.world.t.Fatal(err)
	}
	go http.Serve(l, handler)
	return "http://" + l.Addr().String()
}

// Kill simulates a crash. The process's ports and connections close, and it can no longer send or write. Go cannot kill
// goroutines, so stop the program in the usual way afterwards, and then call RestoreFiles.
func (p *Process) Kill() {
	p.host.disk.mu.Lock()
	defer p.host.disk.mu.Unlock()
	p.kill()
}

// kill is Kill for callers that already hold disk.mu.
func (p *Process) kill() {
	if p.files == nil {
		p.files = p.host.snapshot()
		p.disconnect()
	}
}

// Killed returns a channel that is closed when the process is killed.
func (p *Process) Killed() <-chan struct{} { return p.killed }

// RestoreFiles undoes all file changes since the kill, such as the program's clean-up.
func (p *Process) RestoreFiles() { p.host.restore(p.files) }

// disconnect closes all ports and connections of a process, and marks it as dead.
func (p *Process) disconnect() {
	h := p.host
	h.world.mu.Lock()
	defer h.world.mu.Unlock()
	if !p.isDead && p.files != nil { // killed: signal that under the lock, so that the program's shutdown cannot send anything
		close(p.killed)
	}
	p.isDead = true
	for _, l := range h.listeners {
		if l.process == p {
			l.close()
		}
	}
	for c := range h.conns {
		if c.process == p {
			c.close()
		}
	}
}

func (h *Host) killAll() {
	for _, p := range h.processes {
		p.disconnect()
	}
}

// Record starts recording all that the process sends to other hosts; see Sent. Call it before the program starts.
func (p *Process) Record() {
	p.captured = map[any][]byte{}
	p.Machine.Tap = func() io.Writer { return &tap{p} }
}

// Sent returns what the process has sent since the last call: the bytes of each connection, and those of each session
// with another node before they were encrypted.
func (p *Process) Sent() (streams [][]byte) {
	p.host.world.mu.Lock()
	defer p.host.world.mu.Unlock()
	for _, stream := range p.captured {
		streams = append(streams, stream)
	}
	clear(p.captured)
	return streams
}

// capture records sent data if Record was called. The caller must hold World.mu.
func (p *Process) capture(stream any, data []byte) {
	if p.captured != nil && !p.isDead {
		p.captured[stream] = append(p.captured[stream], data...)
	}
}

// A tap records the outgoing plaintext of one session.
type tap struct{ process *Process }

func (t *tap) Write(data []byte) (int, error) {
	t.process.host.world.mu.Lock()
	defer t.process.host.world.mu.Unlock()
	t.process.capture(t, data)
	return len(data), nil
}

// Exit closes what a program has left open when it ended by itself.
func (p *Process) Exit() { p.disconnect() }

// MachineWith returns a copy of p.Machine for another user, with the given home folder.
func (p *Process) MachineWith(home string) *machine.Machine {
	m := *p.Machine
	m.Home, m.Owner = home, ""
	return &m
}
