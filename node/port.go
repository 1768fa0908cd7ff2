package node

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"strings"
	"sync"
	"time"

	"caucus/node/server"
)

// A Port is an HTTP listener that outlives restarts of its node. During a restart, requests wait.
type Port struct {
	listener   net.Listener
	http       *http.Server
	failed     chan error // receives an error if the HTTP server stops unexpectedly
	unregister func()     // removes the node from the list of running nodes; nil before the first start

	mu   sync.Mutex
	turn *turn
}

// A turn is one run of a node on a Port. Each restart begins a new turn.
type turn struct {
	handler  http.Handler
	begun    chan struct{} // is closed when there is a handler
	inFlight sync.WaitGroup
	ended    context.Context
	end      context.CancelFunc
}

func newTurn() *turn {
	t := &turn{begun: make(chan struct{})}
	t.ended, t.end = context.WithCancel(context.Background())
	return t
}

type connKey struct{}

// shutdownTimeout is how long a node that stops waits for the questions that it is answering.
const shutdownTimeout = time.Second

// OpenPort starts listening on the node's HTTP port. The state folder, c.Folder, must be open.
func OpenPort(c Config) (*Port, error) {
	c.Machine = c.Machine.OrThis()
	listener, err := listen(c)
	if err != nil {
		return nil, err
	}
	p := &Port{listener: listener, failed: make(chan error, 1), turn: newTurn()}
	p.http = server.NewHTTP(http.HandlerFunc(p.answer))
	p.http.ConnContext = func(ctx context.Context, conn net.Conn) context.Context {
		return context.WithValue(ctx, connKey{}, conn)
	}
	go func() {
		if err := p.http.Serve(listener); !errors.Is(err, http.ErrServerClosed) && !errors.Is(err, net.ErrClosed) {
			p.failed <- fmt.Errorf("nobody can reach this node any more: %w. Start it again", err)
		}
	}()
	return p, nil
}

func (p *Port) address() *net.TCPAddr { return p.listener.Addr().(*net.TCPAddr) }

// answer passes a request to the current node. When that node stops, requests get shutdownTimeout to finish, but event
// streams are not waited for. /settings and uploads are never cut off, and the cluster closes /gossip itself.
func (p *Port) answer(w http.ResponseWriter, r *http.Request) {
	path := r.URL.Path
	outlasts := path == "/settings" || strings.HasPrefix(path, "/files") || path == "/gossip"
	p.mu.Lock()
	t := p.turn
	if !outlasts && !strings.HasSuffix(path, "/events") {
		t.inFlight.Add(1)
		defer t.inFlight.Done()
	}
	p.mu.Unlock()
	if !outlasts {
		defer context.AfterFunc(t.ended, func() { r.Context().Value(connKey{}).(net.Conn).Close() })()
	}
	select {
	case <-t.begun:
		t.handler.ServeHTTP(w, r)
	case <-r.Context().Done():
	}
}

// begin sends all waiting and future requests to handler, until release is called.
func (p *Port) begin(handler http.Handler) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.turn.handler = handler
	close(p.turn.begun)
}

func (p *Port) release() error {
	p.mu.Lock()
	t := p.turn
	p.turn = newTurn()
	p.mu.Unlock()
	defer time.AfterFunc(shutdownTimeout, t.end).Stop()
	go func() {
		t.inFlight.Wait()
		t.end()
	}()
	<-t.ended.Done()
	return nil
}

// Close closes the port. Call it before closing the cluster, or the node would go on answering requests without its
// teammates' votes.
func (p *Port) Close() error {
	if p.unregister != nil { // do this before freeing the port: the next node on it registers under the same file name
		p.unregister()
		p.unregister = nil
	}
	defer p.listener.Close() // Shutdown misses the listener if Serve has not begun yet
	ctx, cancel := context.WithTimeout(context.Background(), shutdownTimeout)
	defer cancel()
	if p.http.Shutdown(ctx) != nil {
		return p.http.Close()
	}
	return nil
}
