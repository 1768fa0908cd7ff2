package hiddentest

import "sync"

// A Gate keeps members from getting a node's training table, test rows or a copy of its model until its split.State is saved. The
// model is included because it may have been trained on the hidden test's rows. A nil Gate is open.
type Gate struct {
	once    sync.Once
	decided chan struct{}
	isOpen  bool
}

// NewGate returns a gate whose Wait blocks until Decide is called.
func NewGate() *Gate { return &Gate{decided: make(chan struct{})} }

// Decide makes all calls of Wait return isOpen. Only the first call has an effect.
func (g *Gate) Decide(isOpen bool) {
	if g != nil {
		g.once.Do(func() {
			g.isOpen = isOpen
			close(g.decided)
		})
	}
}

// Wait reports whether the gate has opened. It gives up when done is closed.
func (g *Gate) Wait(done <-chan struct{}) bool {
	if g == nil {
		return true
	}
	select {
	case <-g.decided:
		return g.isOpen
	case <-done:
		return false
	}
}
