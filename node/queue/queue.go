// Package queue is the one waiting line in front of an external model: an app, a language model or a Python model.
//
// It limits the calls that run at once, drops the requests whose callers have left, and merges those that are already
// waiting if the model is row-wise. No request waits for a timer. Under overload it sheds guests, while all others
// wait until their deadline. queue.go runs the calls, and plan.go decides who is next and who is shed. pace.go and
// window.go learn the model's capacity, and parts.go splits large requests.
package queue

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"caucus/ml"
)

// ErrBusy is the error of a request that was shed. It says nothing about the rows, so it must not become an abstention.
var ErrBusy = errors.New("its model is busy with other requests")

type guestKey struct{}

// AsGuest marks the requests that are made with ctx as the first to shed.
func AsGuest(ctx context.Context) context.Context { return context.WithValue(ctx, guestKey{}, true) }

// IsGuest reports whether ctx comes from AsGuest.
func IsGuest(ctx context.Context) bool { return ctx.Value(guestKey{}) != nil }

type teammateKey struct{}

// AsTeammate marks the requests that are made with ctx as coming from another node.
func AsTeammate(ctx context.Context) context.Context {
	return context.WithValue(ctx, teammateKey{}, true)
}

// IsOwner reports whether ctx comes neither from AsGuest nor from AsTeammate.
func IsOwner(ctx context.Context) bool { return !IsGuest(ctx) && ctx.Value(teammateKey{}) == nil }

type patientKey struct{}

// AsPatientGuest is like AsGuest, but the requests are shed only if the queue is full.
func AsPatientGuest(ctx context.Context) context.Context {
	return context.WithValue(AsGuest(ctx), patientKey{}, true)
}

type deadlineKey struct{}

// Deadline returns when the callers of a model stop waiting, or the zero time. A call may outlive them, but need not
// retry then.
func Deadline(ctx context.Context) time.Time {
	deadline, hasDeadline := ctx.Deadline()
	callers, isQueued := ctx.Value(deadlineKey{}).(time.Time)
	if isQueued && (!hasDeadline || callers.Before(deadline)) {
		return callers
	}
	return deadline
}

// abandonTimeout is how long a call for single rows may go on after its callers have left. A server finishes a row
// even if its client disconnects, so freeing the slot at once would pile up work and threads there.
const abandonTimeout = 30 * time.Second

// A Queue holds the requests for one model.
type Queue struct {
	closed   <-chan struct{}
	partTurn chan struct{} // see predictPart

	mu      sync.Mutex
	waiting []*request // in order of arrival, but guests last
	running int        // calls in progress
	pace    pace
	window  window
	guests  guestWindow
	stats   Stats
}

// Stats are a queue's figures for monitoring. All but Waiting only grow.
type Stats struct {
	Waiting int    // requests that no call has taken yet
	Shed    uint64 // requests that got ErrBusy
	Calls   uint64 // calls of the model
	Rows    uint64 // rows in those calls
}

type request struct {
	ctx       context.Context
	model     ml.Model
	rows      []ml.Row
	isGuest   bool
	isPatient bool
	arrived   time.Time
	deadline  time.Time
	isAlone   bool        // it must not share a call
	result    chan result // buffered
}

type result struct {
	predictions []ml.Prediction
	err         error
}

// New returns an empty queue. When ctx ends, so do the calls for which nobody waits.
func New(ctx context.Context) *Queue {
	return &Queue{closed: ctx.Done(), partTurn: make(chan struct{}, 1)}
}

// Stats returns the current figures.
func (q *Queue) Stats() Stats {
	q.mu.Lock()
	defer q.mu.Unlock()
	stats := q.stats
	stats.Waiting = len(q.waiting)
	return stats
}

// Predict returns model's predictions when it is this request's turn, or ErrBusy, or the error of ctx. A model that
// declares no Concurrency is called directly. So is any model if q is nil.
func (q *Queue) Predict(ctx context.Context, model ml.Model, rows []ml.Row) ([]ml.Prediction, error) {
	if q == nil || len(rows) == 0 || ml.PropertiesOf(model).Concurrency == 0 {
		return model.Predict(ctx, rows)
	}
	return q.predictInParts(ctx, model, rows)
}

// predictWhole waits for one call with all the rows.
func (q *Queue) predictWhole(ctx context.Context, model ml.Model, rows []ml.Row) ([]ml.Prediction, error) {
	r := newRequest(ctx, model, rows)
	q.change(func() { q.insert(r) })
	select {
	case got := <-r.result:
		return got.predictions, got.err
	case <-ctx.Done():
		q.change(func() { q.guests.noteLeft(r) }) // drops r, so that its rows are freed
		return nil, ctx.Err()
	}
}

// change runs edit under the lock. Then it drops cancelled requests, starts the calls that have a slot, and sheds
// guests.
func (q *Queue) change(edit func()) {
	q.mu.Lock()
	defer q.mu.Unlock()
	edit()
	q.waiting = slices.DeleteFunc(q.waiting, func(r *request) bool { return r.ctx.Err() != nil })
	now := time.Now()
	for len(q.waiting) > 0 && q.running < q.slots(q.waiting[0]) {
		batch := q.takeBatch(now)
		if batch == nil {
			break
		}
		q.running++
		if batch[0].isGuest {
			q.guests.running++
		}
		go q.call(batch, q.running)
	}
	q.shedExcess(now)
}

// call asks the model about the rows of a batch, and frees the slot. running counts the calls at its start, itself too.
func (q *Queue) call(batch []*request, running int) {
	isOnlyCall := running == 1
	rows := slices.Clip(batch[0].rows)
	for _, r := range batch[1:] {
		rows = append(rows, r.rows...)
	}
	ctx, cancel := q.callContext(batch)
	defer cancel()
	start := time.Now()
	predictions, err := batch[0].model.Predict(ctx, rows)
	took := time.Since(start)
	if err == nil && len(predictions) != len(rows) {
		err = fmt.Errorf("it predicted %d of %d rows", len(predictions), len(rows))
	}
	q.change(func() {
		q.running--
		if batch[0].isGuest {
			q.guests.running--
		}
		q.stats.Calls++
		q.stats.Rows += uint64(len(rows))
		if err == nil {
			// The first call of a burst begins alone, but the others may overtake it.
			q.pace.observe(len(rows), took, isOnlyCall && q.running == 0)
		}
		if err == nil && len(rows) == 1 && batch[0].isGuest {
			q.guests.observe(running, &q.pace)
		}
		switch timeLeft := time.Until(batch[0].deadline); {
		case timeLeft > took/time.Duration(running) || timeLeft > 0 && q.pace.wasQuick():
			q.window.widen()
		case timeLeft <= 0 && len(rows) == 1 && !isOnlyCall && !q.pace.wasQuick():
			q.window.halve(batch[0], start)
		}
		q.deliver(batch, result{predictions, err})
	})
}

// deliver gives each request its part of a call's result. If requests shared the call, those that failed are asked
// again alone: the cause may be another client's row, which the reason may even quote.
func (q *Queue) deliver(batch []*request, all result) {
	if len(batch) == 1 {
		batch[0].result <- all
		return
	}
	for _, r := range batch {
		var own []ml.Prediction
		if all.err == nil {
			own = slices.Clip(all.predictions[:len(r.rows)])
			all.predictions = all.predictions[len(r.rows):]
		}
		if all.err != nil || slices.ContainsFunc(own, func(p ml.Prediction) bool { return p.Abstain != "" }) {
			r.isAlone = true
			q.insert(r)
			continue
		}
		r.result <- result{predictions: own}
	}
}

// callContext returns the context of a batch's call. A request with many rows may take many round trips, so its call
// ends with it. Any other call ends abandonTimeout after its last caller has left.
func (q *Queue) callContext(batch []*request) (context.Context, context.CancelFunc) {
	if len(batch) == 1 && len(batch[0].rows) > 1 {
		return context.WithCancel(batch[0].ctx)
	}
	detached := context.WithoutCancel(batch[0].ctx)
	if deadline, ok := slices.MaxFunc(batch, byDeadline).ctx.Deadline(); ok {
		detached = context.WithValue(detached, deadlineKey{}, deadline)
	}
	ctx, cancel := context.WithCancel(detached)
	stop := context.AfterFunc(batch[0].ctx, func() {
		defer cancel()
		for _, r := range batch[1:] {
			select {
			case <-r.ctx.Done():
			case <-ctx.Done():
			}
		}
		select {
		case <-time.After(abandonTimeout):
		case <-q.closed:
		case <-ctx.Done():
		}
	})
	return ctx, func() {
		stop()
		cancel()
	}
}
