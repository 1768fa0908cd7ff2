// Package port is the HTTP listener of a node. It chooses the port, holds requests while the node starts or restarts,
// drains them when it stops, and tracks the [Addresses] at which others reach it.
package port

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"caucus/cluster/identity"
	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/internal/clock"
	"caucus/node/api"
	"caucus/node/event"
	"caucus/node/server"
)

// DefaultDrainTimeout is how long a node that stops waits for its requests. Leaving the cluster takes up to 2 s more, and
// Docker kills a container after 10 s.
const DefaultDrainTimeout = 7 * time.Second

// noticePeriod is the longest time that a draining port stays open. If it were longer, a request accepted at its
// end would have little time left.
const noticePeriod = time.Second

// lastCallPeriod is how long open connections may still send a request after the listener has closed. A request that is on
// its way cannot be told from an idle connection.
const lastCallPeriod = 100 * time.Millisecond

// Config describes a port. Machine and Folder are required.
type Config struct {
	Machine      *machine.Machine
	Folder       *state.Folder   // has the port of the last start, and the password
	Listen       string          // host:port; the defaults are all interfaces and the first free port from 5001
	Join         []identity.Link // the nodes to join; those on this machine keep their ports
	ServerURL    string          // where an external model runs; it keeps its port, too
	DrainTimeout time.Duration   // how long to wait for requests in flight; 0 means DefaultDrainTimeout
	Events       *event.Stream   // may be nil
	Log          *slog.Logger    // may be nil
}

// A Port is an HTTP listener that outlives restarts of its node. During a restart, requests wait.
type Port struct {
	machine      *machine.Machine
	listeners    []net.Listener // the one of --listen, and perhaps one for local clients
	localPort    int            // where localhost reaches the node
	http         *http.Server
	failed       chan error // receives an error if the HTTP server stops unexpectedly
	unregister   func()     // removes the node from the list of running nodes; nil before the first start
	endStarting  func()     // removes it from the list of starting nodes
	drainTimeout time.Duration
	stopping     context.Context // cancelled when Close begins
	stop         context.CancelFunc
	events       *event.Stream

	// The node that stops sets these, and only the goroutine that starts and stops nodes uses them.
	drainDeadline time.Time
	teammates     []identity.ID // who was online before a restart

	mu       sync.Mutex
	turn     *turn
	inFlight *sync.WaitGroup // the requests that Close waits for; see takeInFlight
}

type connKey struct{}

// Open starts listening. Requests wait until Begin is called.
func Open(c Config) (*Port, error) {
	listener, err := listen(c)
	if err != nil {
		return nil, err
	}
	listeners, err := withLoopback(c, listener)
	if err != nil {
		listener.Close()
		return nil, err
	}
	p := &Port{
		machine:      c.Machine,
		listeners:    listeners,
		localPort:    portOf(listeners[len(listeners)-1]),
		failed:       make(chan error, len(listeners)),
		drainTimeout: cmp.Or(c.DrainTimeout, DefaultDrainTimeout),
		events:       cmp.Or(c.Events, event.NewStream(nil)),
		turn:         newTurn(),
		inFlight:     new(sync.WaitGroup),
	}
	p.turn.isFirst = true
	p.endStarting = p.registerStarting(c.Folder.Password())
	p.stopping, p.stop = context.WithCancel(context.Background())
	p.http = server.NewHTTP(http.HandlerFunc(p.answer))
	p.http.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, conn)
	}
	for _, l := range listeners {
		go p.serve(l)
	}
	return p, nil
}

func (p *Port) serve(l net.Listener) {
	if err := p.http.Serve(l); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
		p.failed <- fmt.Errorf("the HTTP server has stopped: %w. Restart the node", err)
	}
}

// Address returns the address that Config.Listen has led to.
func (p *Port) Address() *net.TCPAddr { return p.listeners[0].Addr().(*net.TCPAddr) }

// LocalPort returns the port at which localhost reaches the node.
func (p *Port) LocalPort() int { return p.localPort }

// URL returns the address of the node on this machine, such as http://localhost:5001.
func (p *Port) URL() string { return "http://localhost:" + strconv.Itoa(p.localPort) }

// Failed returns a channel that receives an error if the HTTP server stops unexpectedly.
func (p *Port) Failed() <-chan error { return p.failed }

// IsStopping reports whether Close has been called.
func (p *Port) IsStopping() bool { return p.stopping.Err() != nil }

// DrainDeadline returns the end of the latest drain, by which the node must also have sent its last votes.
func (p *Port) DrainDeadline() time.Time { return p.drainDeadline }

// isJoinRequest reports whether r is what a starting node asks of another. That fails until the first node runs, or two
// nodes that join each other would both wait.
func isJoinRequest(r *http.Request) bool {
	if r.URL.Path == "/card" {
		return r.URL.Query().Has("joining") // see api.Client.CardForJoining
	}
	return r.URL.Path == "/gossip" || r.URL.Path == "/hand-out"
}

// answer passes a request to the current node. Nobody waits for event streams, and the cluster closes /gossip
// itself. A restart neither waits for /settings, /monitor and uploads, nor cuts them off.
func (p *Port) answer(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	isStream := path == "/events" || path == "/events/public" || path == "/monitor"
	isUpload := strings.HasPrefix(path, "/files")
	outlastsRestart := isUpload || slices.Contains([]string{"/settings", "/gossip", "/monitor"}, path)
	conn := r.Context().Value(connKey{}).(net.Conn)
	p.mu.Lock()
	t := p.turn
	if !isStream && path != "/gossip" {
		p.inFlight.Add(1)
		defer p.inFlight.Done()
	}
	if !isStream && !outlastsRestart {
		t.inFlight.Add(1)
		defer t.inFlight.Done()
	}
	if !outlastsRestart {
		t.conns[conn] = true
		defer p.forget(t, conn) // runs before Done, or the restart could cut off a reply that is not flushed yet
	}
	p.mu.Unlock()

	if isStream {
		defer context.AfterFunc(p.stopping, func() { conn.Close() })()
	}
	if p.IsStopping() {
		w.Header().Set("Connection", "close")
	}
	switch {
	case !t.hasBegun() && server.AnswerProbe(w, r):
	case t.isFirst && !t.hasBegun() && isJoinRequest(r):
		conn.Close()
	case t.awaitHandler(r.Context(), p.stopping):
		t.handler.ServeHTTP(w, r)
	default:
		w.WriteHeader(http.StatusServiceUnavailable)
	}
}

func (p *Port) forget(t *turn, conn net.Conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(t.conns, conn)
}

// cutOff closes the connections of a turn's unfinished requests.
func (p *Port) cutOff(t *turn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for conn := range t.conns {
		go conn.Close()
	}
}

// Begin sends all waiting and future requests to handler, until Release is called.
func (p *Port) Begin(handler http.Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.endStarting()
	p.turn.handler = handler
	close(p.turn.begun)
}

// endTurn ends the turn once its requests are done, or after the drain timeout. New requests wait for the next turn.
func (p *Port) endTurn() {
	p.mu.Lock()
	t := p.turn
	p.turn = newTurn()
	p.mu.Unlock()
	defer p.cutOff(t)
	if p.IsStopping() { // Close has drained the port already
		return
	}
	ctx, cancel := p.beginDrain()
	defer cancel()
	p.drain(ctx, &t.inFlight)
}

func (p *Port) beginDrain() (context.Context, context.CancelFunc) {
	p.drainDeadline = time.Now().Add(p.drainTimeout)
	return context.WithDeadline(context.Background(), p.drainDeadline)
}

// drain waits for requests until ctx ends.
func (p *Port) drain(ctx context.Context, requests ...*sync.WaitGroup) {
	for _, group := range requests {
		wait(ctx, group)
	}
	if ctx.Err() != nil {
		p.events.Publish(api.Event{Kind: api.EventCutOff, Detail: p.drainTimeout.String()})
	}
}

// Close drains and closes the port. Call it before closing the cluster, so that the last requests still get all votes.
//
// First /readyz fails, while new requests are still served: until those in flight are done, or for noticePeriod. Then the
// listener closes, and all requests finish. Those that outlast the drain timeout are cut off.
func (p *Port) Close() error {
	if p.IsStopping() {
		return nil
	}
	p.endStarting()
	if p.unregister != nil { // do this before freeing the port: the next node on it registers under the same file name
		p.unregister()
		p.events.End() // before the streams are cut off
	}
	ctx, cancel := p.beginDrain()
	defer cancel()
	p.stop()
	early := p.takeInFlight()
	notice, endNotice := context.WithTimeout(ctx, min(noticePeriod, p.drainTimeout/4))
	defer endNotice()
	wait(notice, early)
	for _, l := range p.listeners {
		l.Close()
	}
	clock.Sleep(ctx, lastCallPeriod)
	p.http.SetKeepAlivesEnabled(false) // closes the idle connections
	p.drain(ctx, early, p.takeInFlight())

	// Shutdown lets the last replies be flushed. It would also wait for connections that have not sent a request.
	ctx, cancel = context.WithTimeout(ctx, time.Second)
	defer cancel()
	if p.http.Shutdown(ctx) != nil {
		return p.http.Close()
	}
	return nil
}

// takeInFlight returns the requests that have come since the last call. Later ones are not added to the result.
func (p *Port) takeInFlight() *sync.WaitGroup {
	p.mu.Lock()
	defer p.mu.Unlock()
	inFlight := p.inFlight
	p.inFlight = new(sync.WaitGroup)
	return inFlight
}

// wait is group.Wait, but returns early if ctx ends.
func wait(ctx context.Context, group *sync.WaitGroup) {
	done := make(chan struct{})
	go func() {
		group.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-ctx.Done():
	}
}
