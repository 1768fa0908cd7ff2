package terminal

import (
	"bytes"
	"fmt"
	"io"
	"sync"
)

// maxQueued limits the bytes that wait for a blocked terminal. Beyond it, the oldest writes are dropped.
const maxQueued = 1 << 20

// NonBlocking returns a copy of t whose writes return at once, and are printed in their order in the background. A
// terminal blocks after Ctrl-S, or on Windows while text is selected. flush waits until all is printed.
func (t Terminal) NonBlocking() (_ *Terminal, flush func()) {
	q := &queue{notices: t.Err}
	q.idle.L = &q.mu
	wrap := func(w io.Writer) io.Writer { return queuedWriter{q, w, isTTY(w), showsColors(w)} }
	t.Out, t.Err = wrap(t.Out), wrap(t.Err)
	return &t, q.flush
}

// A queuedWriter writes through a queue. It caches whether its destination is a terminal and shows colours, because
// querying a blocked console may block too.
type queuedWriter struct {
	queue              *queue
	to                 io.Writer
	isTTY, showsColors bool
}

func (w queuedWriter) Write(p []byte) (int, error) {
	w.queue.push(write{w.to, bytes.Clone(p)})
	return len(p), nil
}

type write struct {
	to   io.Writer
	text []byte
}

// A queue holds the pending writes of both streams of a terminal.
type queue struct {
	notices io.Writer // gets a note for the user if writes were dropped

	mu       sync.Mutex
	idle     sync.Cond // signals that draining has become false
	pending  []write
	size     int // bytes in pending
	dropped  bool
	draining bool
}

func (q *queue) push(w write) {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.size > maxQueued {
		q.size -= len(q.pending[0].text)
		q.pending = q.pending[1:]
		q.dropped = true
	}
	q.pending = append(q.pending, w)
	q.size += len(w.text)
	if !q.draining {
		q.draining = true
		go q.drain()
	}
}

func (q *queue) drain() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for len(q.pending) > 0 {
		writes, dropped := q.pending, q.dropped
		q.pending = nil
		q.size = 0
		q.dropped = false
		q.mu.Unlock()
		if dropped {
			fmt.Fprintln(q.notices, "\n"+warningLabel, "some lines are missing here, because this terminal was paused.")
		}
		for _, w := range writes {
			_, _ = w.to.Write(w.text) // there is no other place to report an error
		}
		q.mu.Lock()
	}
	q.draining = false
	q.idle.Broadcast()
}

func (q *queue) flush() {
	q.mu.Lock()
	defer q.mu.Unlock()
	for q.draining {
		q.idle.Wait()
	}
}
