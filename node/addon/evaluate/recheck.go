package evaluate

import (
	"slices"
	"sync/atomic"
	"time"

	"caucus/cluster/identity"
	"caucus/node/addon/scoring/collect"
	"caucus/node/team"
)

// recheckInterval is the least time between the rechecks that predictions trigger. An idle node makes none.
const recheckInterval = 5 * time.Minute

// rechecks decides when the cached votes of external models are tested again: after an outage, after new labelled rows,
// and now and then during use. Only isDueAfterRound is safe for concurrent use.
type rechecks struct {
	labelled  int                  // View.Labelled in the previous view
	wasUp     map[identity.ID]bool // for each member that has ever been up: whether it was in the previous view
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
	isUp := map[identity.ID]bool{}
	for _, m := range v.Voters {
		if !collect.CanChange(m) || m.ModelDown {
			continue
		}
		isUp[m.ID] = true
		wasUp, isKnown := r.wasUp[m.ID]
		if isAllDue || isKnown && !wasUp {
			cache.Recheck(m.ID)
			isDue = true
		}
	}
	for _, m := range slices.Concat(v.Members, v.Away) {
		if _, isKnown := r.wasUp[m.ID]; isKnown && !isUp[m.ID] {
			isUp[m.ID] = false
		}
	}
	r.wasUp = isUp
	return isDue
}
