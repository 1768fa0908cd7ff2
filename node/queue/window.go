package queue

import (
	"time"

	"caucus/ml"
)

// maxBatchCalls limits the calls that run when a batch begins, since each batch is several requests to a server.
const maxBatchCalls = 8

// A window limits the calls that run at once, as TCP's congestion window does. No fixed number suits both an app with many
// threads and one that answers in turn, where the last of many calls would miss their deadlines. So it starts fully open,
// is halved when a call is late because of the others, and widens by one for each full window of calls with time to
// spare.
type window struct {
	size     float64 // 0 until a call was late
	halvedAt time.Time
}

// slots returns how many calls may be running once that of r has begun.
func (w *window) slots(r *request) int {
	slots := ml.PropertiesOf(r.model).Concurrency
	if w.size > 0 {
		slots = min(slots, int(w.size))
	}
	if len(r.rows) > 1 {
		slots = min(slots, maxBatchCalls)
	}
	return max(1, slots)
}

// halve follows a late call of r that began at start. Calls that were already running at the last halving do not count.
func (w *window) halve(r *request, start time.Time) {
	if start.Before(w.halvedAt) {
		return
	}
	w.size = max(1, float64(w.slots(r))/2)
	w.halvedAt = time.Now()
}

// widen follows a call that would have been in time even behind one more.
func (w *window) widen() {
	if w.size > 0 {
		w.size += 1 / w.size
	}
}

const (
	maxGuestCall = 750 * time.Millisecond // half of a vote's default timeout
	missMemory   = 10 * time.Minute
)

// A guestWindow is a further limit for guests. Their calls may have long deadlines, and so never be late. But in an app
// that answers in turn, they stand in line ahead of the owner's. An app whose latency merely varies looks alike, so this
// window narrows only after somebody else has missed a deadline while guests' calls were running.
type guestWindow struct {
	size     float64 // 0 until it has narrowed
	running  int     // guests' calls in progress
	missedAt time.Time
}

// noteLeft follows a request whose caller has left without an answer.
func (w *guestWindow) noteLeft(r *request) {
	const clockError = 50 * time.Millisecond // a teammate may give up just before its deadline passes here
	if w.running > 0 && !r.isGuest && len(r.rows) == 1 && time.Until(r.deadline) < clockError {
		w.missedAt = time.Now()
	}
}

// observe follows a guest's call for one row, which began as one of so many running calls. One slow call may be chance,
// so only two in a row narrow the window: to as many calls as fit into maxGuestCall.
func (w *guestWindow) observe(running int, p *pace) {
	limit := max(maxGuestCall, 2*p.oneRow)
	switch {
	case min(p.last.call, p.previous.call) > limit && time.Since(w.missedAt) < missMemory:
		w.size = max(1, float64(running)*float64(limit)/float64(p.last.call))
	case w.size > 0 && running >= int(w.size):
		w.size += 1 / w.size
	}
}

// slots returns how many calls may be running once that of r has begun.
func (q *Queue) slots(r *request) int {
	if r.isGuest && q.guests.size > 0 {
		return min(q.window.slots(r), int(q.guests.size))
	}
	return q.window.slots(r)
}
