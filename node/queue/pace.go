package queue

import "time"

const (
	// A call is quick if it takes at most this many times as long as one row alone. Then its model has capacity to spare.
	quickRatio = 1.5

	// A server that takes several calls at once gets more of them while they stay quick, as in TCP Vegas. Each quick call
	// adds slotsPerQuickCall, and any other halves what was added. A fixed number cannot serve both an app with many
	// threads, and one that answers in turn: there, 32 calls of 50 ms would all miss their timeout.
	slotsPerQuickCall = 3
	maxExtraSlots     = 56
)

// pace estimates the duration of a call from the last two. It trusts the faster one, so that one stall sheds nobody.
type pace struct {
	last, previous timing
	oneRow         time.Duration // the latest call that had one row, and began while no other was running
}

type timing struct {
	rows         int
	call, perRow time.Duration
}

func (p *pace) observe(rows int, took time.Duration, isOnlyCall bool) {
	p.previous = p.last
	p.last = timing{rows: rows, call: took, perRow: took / time.Duration(rows)}
	if p.previous.rows == 0 {
		p.previous = p.last
	}
	if rows == 1 && (isOnlyCall || p.oneRow == 0) {
		p.oneRow = took
	}
}

func (p *pace) perRow() time.Duration { return min(p.last.perRow, p.previous.perRow) }

// atLeast returns a lower bound for a call: more rows take no less time, and fewer rows no less than their share.
func (p *pace) atLeast(rows int) time.Duration {
	return min(p.last.call, p.previous.call, p.perRow()*time.Duration(rows))
}

// wasQuick reports whether the last call was quick.
func (p *pace) wasQuick() bool { return float64(p.last.call) <= quickRatio*float64(p.oneRow) }

// allows reports whether so many rows may share a call whose first deadline is timeLeft away. After a quick call, it
// tries twice the rows, or it would never learn that a slow model's cost is per call.
func (p *pace) allows(rows int, timeLeft time.Duration) bool {
	isEstimatedToFit := p.perRow()*time.Duration(rows) <= min(maxMergedTime, timeLeft/2)
	isWorthATry := p.wasQuick() && rows <= 2*p.last.rows && 5*p.last.call/2 <= timeLeft
	return isEstimatedToFit || isWorthATry
}

// slots returns how many calls may be running once that of r has begun. A batch gets no extra slot, since it is several
// requests to the server already.
func (q *Queue) slots(r *request) int {
	limited, ok := r.model.(Limited)
	switch {
	case !ok || limited.Concurrency() <= 1:
		return 1
	case len(r.rows) > 1:
		return limited.Concurrency()
	}
	return limited.Concurrency() + q.extraSlots
}

// adjustSlots follows the outcome of a call with one row.
func (q *Queue) adjustSlots(hasFailed bool) {
	if hasFailed || !q.pace.wasQuick() {
		q.extraSlots /= 2
	} else if len(q.waiting) > 0 {
		q.extraSlots = min(q.extraSlots+slotsPerQuickCall, maxExtraSlots)
	}
}
