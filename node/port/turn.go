package port

import (
	"context"
	"net"
	"net/http"
	"sync"
)

// A turn is one run of a node on a Port. Each restart begins a new turn.
type turn struct {
	isFirst  bool
	handler  http.Handler
	begun    chan struct{}     // is closed when there is a handler
	inFlight sync.WaitGroup    // the requests that a restart waits for
	conns    map[net.Conn]bool // theirs, which the end of the turn cuts off; guarded by Port.mu
}

func newTurn() *turn { return &turn{begun: make(chan struct{}), conns: map[net.Conn]bool{}} }

func (t *turn) hasBegun() bool {
	select {
	case <-t.begun:
		return true
	default:
		return false
	}
}

// awaitHandler waits until the turn has begun. It returns false if the request ends or the port closes before that.
func (t *turn) awaitHandler(request, stopping context.Context) bool {
	if t.hasBegun() {
		return true
	}
	select {
	case <-t.begun:
		return true
	case <-request.Done():
	case <-stopping.Done():
	}
	return false
}
