package terminal

import "sync/atomic"

// A Listener gets what the terminal shows, for the page.
type Listener struct {
	Said     func(message string)
	Progress func(what string, part float64) // may be called by several goroutines
}

var listener atomic.Pointer[Listener]

// Listen passes messages and progress to l, until it is called again. l may be nil.
func Listen(l *Listener) { listener.Store(l) }
