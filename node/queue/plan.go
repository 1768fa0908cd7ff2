package queue

import (
	"context"
	"slices"
	"time"

	"caucus/ml"
)

const (
	// A guest is shed if it would wait longer than maxGuestWait, or if maxWaiting requests are ahead of it. The first
	// minWaiting requests stay however long they wait, so that a model that is merely slow still answers.
	maxGuestWait = 2 * time.Second
	maxWaiting   = 512
	minWaiting   = 8

	// Merging stops at so many rows, and before the call is expected to take so long: it cannot be interrupted.
	maxMergedRows = 1000
	maxMergedTime = time.Second

	// For planning, a request without a deadline gets one of these.
	assumedBatchTimeout = time.Hour
	assumedRowTimeout   = 1500 * time.Millisecond
)

func newRequest(ctx context.Context, model ml.Model, rows []ml.Row) *request {
	r := &request{ctx: ctx, model: model, rows: rows, isGuest: IsGuest(ctx), arrived: time.Now()}
	r.isPatient = ctx.Value(patientKey{}) != nil
	r.isAlone = !ml.PropertiesOf(model).RowWise
	r.result = make(chan result, 1)
	switch deadline, ok := ctx.Deadline(); {
	case ok:
		r.deadline = deadline
	case len(rows) == 1:
		r.deadline = r.arrived.Add(assumedRowTimeout)
	default:
		r.deadline = r.arrived.Add(assumedBatchTimeout)
	}
	return r
}

func byDeadline(a, b *request) int { return a.deadline.Compare(b.deadline) }

// insert puts r in its place among the waiting requests.
func (q *Queue) insert(r *request) {
	isAheadOf := func(other *request) bool {
		if r.isGuest != other.isGuest {
			return other.isGuest
		}
		return r.arrived.Before(other.arrived)
	}
	i := len(q.waiting)
	for i > 0 && isAheadOf(q.waiting[i-1]) {
		i--
	}
	q.waiting = slices.Insert(q.waiting, i, r)
}

// next returns the index of the request to serve: the first one that can meet its deadline, or -1. No guest overtakes
// another request that still has the time for one call.
func (q *Queue) next(now time.Time) int {
	next := slices.IndexFunc(q.waiting, func(r *request) bool { return q.canFinish(r, now) })
	if next >= 0 && !q.waiting[next].isGuest {
		return next
	}
	mayFinish := func(r *request) bool { return !r.isGuest && r.deadline.Sub(now) >= q.pace.atLeast(len(r.rows)) }
	if owner := slices.IndexFunc(q.waiting, mayFinish); owner >= 0 && next >= 0 {
		return owner
	}
	return next
}

// takeBatch removes the requests for the next call: the next one, and those that can share its call. Guests that it
// passes over are shed. If nobody can meet the deadline, the estimate may be outdated, so it takes the request with the
// most time left. It returns nil if that request has no slot.
func (q *Queue) takeBatch(now time.Time) []*request {
	next := q.next(now)
	isHopeless := next < 0
	if isHopeless {
		next = slices.Index(q.waiting, slices.MaxFunc(q.waiting, byDeadline))
	}
	first := q.waiting[next]
	if q.running >= q.slots(first) {
		return nil
	}
	batch := []*request{first}
	if isHopeless {
		q.waiting = slices.Delete(q.waiting, next, next+1)
		return batch
	}
	rows := len(first.rows)
	timeLeft := first.deadline.Sub(now)
	var left []*request
	for i, r := range q.waiting {
		mayShare := i > next && !first.isAlone && !r.isAlone && r.model == first.model
		sharedRows := rows + len(r.rows)
		sharedTimeLeft := min(timeLeft, r.deadline.Sub(now))
		switch {
		case i == next:
		case i < next && r.isGuest && !r.isPatient:
			q.shed(r)
		case mayShare && sharedRows <= maxMergedRows && q.pace.allows(sharedRows, sharedTimeLeft):
			batch = append(batch, r)
			rows = sharedRows
			timeLeft = sharedTimeLeft
		default:
			left = append(left, r)
		}
	}
	q.waiting = left
	return batch
}

// shedExcess sheds the guests whose turn would come too late.
func (q *Queue) shedExcess(now time.Time) {
	kept := q.waiting[:0]
	turn := now // the earliest time at which the model can take the next request
	for _, r := range q.waiting {
		isLate := turn.Sub(r.arrived) > maxGuestWait || !q.canFinish(r, turn)
		isExcess := len(kept) >= maxWaiting || len(kept) >= minWaiting && isLate && !r.isPatient
		if r.isGuest && isExcess {
			q.shed(r)
			continue
		}
		kept = append(kept, r)
		if r.isAlone { // a row in a shared call may cost next to nothing
			turn = turn.Add(q.pace.atLeast(len(r.rows)) / time.Duration(q.slots(r)))
		}
	}
	clear(q.waiting[len(kept):])
	q.waiting = kept
}

func (q *Queue) shed(r *request) {
	q.stats.Shed++
	r.result <- result{err: ErrBusy}
}

// canFinish reports whether a call for r that begins at start is expected to leave as much time to spare as it takes.
// Without that margin, an overloaded model would always get the request that is about to expire.
func (q *Queue) canFinish(r *request, start time.Time) bool {
	return r.deadline.Sub(start) >= 2*q.pace.atLeast(len(r.rows))
}
