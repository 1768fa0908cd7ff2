package scoring

import (
	"sync/atomic"
	"time"

	"caucus/node/scoring/collect"
	"caucus/node/team"
)

// recheckInterval is the least time between the rechecks that predictions trigger. An idle node makes none.
const recheckInterval = 5 * time.Minute

// rechecks decides when the cached votes of external models are tested again: after an outage, also this node's own,
// after new labelled rows, and now and then during use. Only isDueAfterRound is safe for concurrent use.
type rechecks struct {
	labelled  int      // View.Labelled in the previous view
	wasUp     team.IDs // the external models that were up in it
	wasDown   team.IDs // those that were down
	isUseDue  atomic.Bool
	lastInUse atomic.Int64 // Unix time of the last recheck that a prediction triggered, or of the start
}

// isDueAfterRound reports whether a prediction has just triggered a recheck.
func (r *rechecks) isDueAfterRound() bool {
	now := time.Now().Unix()
	last := r.lastInUse.Load()
	if now-last < int64(recheckInterval.Seconds()) || !r.lastInUse.CompareAndSwap(last, now) {
		return false
	}
	r.isUseDue.Store(true)
	return true
}

// schedule tells the cache which members to recheck, given the newest view, and reports whether there are any.
func (r *rechecks) schedule(v *team.View, cache *collect.Cache) (isDue bool) {
	isAllDue := r.isUseDue.Swap(false) || v.Labelled != r.labelled
	r.labelled = v.Labelled
	var isUp, isDown team.IDs
	for _, m := range v.Voters {
		if !collect.CanChange(m) {
			continue
		}
		if m.ModelDown {
			isDown = append(isDown, m.ID)
			continue
		}
		isUp = append(isUp, m.ID)
		switch {
		case r.wasDown.Has(m.ID):
			cache.Recheck(m.ID, collect.Outage)
		case isAllDue:
			cache.Recheck(m.ID, collect.Routine)
		case !r.wasUp.Has(m.ID):
			cache.Recheck(m.ID, collect.Reconnected)
		default:
			continue
		}
		isDue = true
	}
	r.wasUp = isUp
	r.wasDown = isDown
	return isDue
}
