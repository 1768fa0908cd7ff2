package queue

import "time"

// A call is quick if it takes at most this many times as long as one row alone. Then its model has capacity to spare.
const quickRatio = 1.5

// pace estimates the duration of a call from the last two. It trusts the faster one, so that one stall sheds nobody.
type pace struct {
	last, previous timing
	oneRow         time.Duration // the latest call that had one row, and began and ended while no other was running
	partRows       int           // see resizeParts; 0 until a call had one row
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
	p.resizeParts(rows, took)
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
