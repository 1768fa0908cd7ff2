package wire

import (
	"context"
	"crypto/sha256"
	"sync"
)

const maxRecordedBytes = 16 << 20

// A Recorder keeps a server's replies to test requests, so that none is sent twice. Its zero value is ready to use,
// and a nil one keeps nothing.
type Recorder struct {
	mu       sync.Mutex
	outcomes map[[sha256.Size]byte]outcome
	bytes    int
	requests int
}

type outcome struct {
	reply   Reply
	refusal *Refusal
	trace   Trace
}

// Do returns the result of send, which is called only for a new key, or if the server was busy or unreachable. A Trace
// in ctx is filled either way. Calls take turns.
func (r *Recorder) Do(ctx context.Context, key string, send func(context.Context) (Reply, error)) (Reply, error) {
	if r == nil {
		return send(ctx)
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	hash := sha256.Sum256([]byte(key))
	o, isKnown := r.outcomes[hash]
	var err error
	if !isKnown {
		o.reply, err = send(WithTrace(ctx, &o.trace))
		r.requests += o.trace.Requests
		r.keep(hash, o, err)
	} else if o.refusal != nil {
		err = new(*o.refusal)
	}
	if trace := traceOf(ctx); trace != nil {
		*trace = o.trace
	}
	return o.reply, err
}

func (r *Recorder) keep(hash [sha256.Size]byte, o outcome, err error) {
	if no := AsRefusal(err); no != nil && !no.Busy {
		o.refusal = new(*no) // callers change theirs
	} else if err != nil {
		return
	}
	if r.outcomes == nil {
		r.outcomes = map[[sha256.Size]byte]outcome{}
	}
	if r.bytes < maxRecordedBytes {
		r.bytes += o.trace.Reply.Size() + len(o.trace.Request.Body)
		r.outcomes[hash] = o
	}
}

// Requests returns how many HTTP requests were sent, with redirects and retries.
func (r *Recorder) Requests() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.requests
}
