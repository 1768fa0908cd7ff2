package collect

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/team"
)

// An external model can change while its node keeps running, so its cached votes can go stale. A recheck asks it about
// a few cached rows again. If it answers differently, all its votes on that set of rows are collected afresh.
// After an outage it asks about all cached rows: the app may have been retrained, which changes few predicted classes.
//
// A model that answers randomly always seems to have changed, so refreshes have a budget: after the first few, the
// pause before the next recheck doubles each time. That allows 18 refreshes in a month. Rechecks of all rows have
// an equal budget, beyond which they ask about a few.
const (
	recheckRows   = 5
	freeRefreshes = 6
	firstPause    = 10 * time.Minute
)

// refreshes is how much of its budgets a source has used since its node started.
type refreshes struct {
	version uint32 // Member.Version
	changes budget
	outages budget
}

type budget struct {
	count int
	last  time.Time
}

func (b *budget) spend(now time.Time) {
	b.count++
	b.last = now
}

func (b *budget) allows(now time.Time) bool {
	return b.count < freeRefreshes || now.Sub(b.last) >= firstPause<<min(b.count-freeRefreshes, 20)
}

// CanChange reports whether m's cached votes are worth a recheck. A rate-limited model, such as a language model, gets
// none: its requests cost money.
func CanChange(m *team.Member) bool {
	return m.Profile != nil && m.Online && !m.IsBuiltIn() && m.MaxRows == 0
}

// A Cause is the reason for a recheck.
type Cause int

// The causes, the weakest first.
const (
	Reconnected Cause = iota
	Routine           // the team is in use, or has new labelled rows
	Outage            // the member's model was down
)

// Recheck makes the next evaluation run test whether the member still gives its cached votes.
func (c *Cache) Recheck(id identity.ID, cause Cause) {
	if c.due == nil {
		c.due = map[identity.ID]Cause{}
	}
	c.due[id] = max(c.due[id], cause)
}

// Changed returns the voters whose models a recheck has found changed since their nodes started.
func (c *Cache) Changed(v *team.View) (changed team.IDs) {
	for from, used := range c.refreshes {
		if m := v.Member(from.ID); m != nil && used.changes.count > 0 && !m.HasRestartedSince(used.version) {
			changed = append(changed, m.ID)
		}
	}
	return changed
}

// hasChanged does a recheck if one is due, and reports whether m's answers differ from the cached ones.
func (c *Cache) hasChanged(
	ctx context.Context, v *team.View, q Query, m *team.Member, rows []ml.Row, cached map[uint64]ml.Prediction,
) bool {
	isOutOfFold := q.HeldOut != nil && m.HasOurFolds() // such votes are computed only once
	cause, isDue := c.due[m.ID]
	if q.IsPrivate && cause == Reconnected {
		return false
	}
	if !isDue || !CanChange(m) || m.LentInUse != nil || isOutOfFold || m.IsDown() {
		return false
	}
	from := source{ID: m.ID, Set: q.Name}
	c.mu.Lock()
	used := c.refreshes[from]
	c.mu.Unlock()
	if m.HasRestartedSince(used.version) {
		used = refreshes{version: m.Version}
	}
	picked := pickRows(q.Keys, cached, c.runs)
	if len(picked) == 0 || !used.changes.allows(time.Now()) {
		return false
	}
	if cause == Outage && used.outages.allows(time.Now()) {
		used.outages.spend(time.Now())
	} else {
		picked = picked[:min(recheckRows, len(picked))]
	}
	predictions, _ := Ask(ctx, v, m, table.Pick(rows, picked), c.Limits) // a slow model is judged by the first rows
	isChanged := false
	for i := range predictions {
		isChanged = isChanged || differ(cached[q.Keys[picked[i]]], predictions[i])
	}
	if isChanged {
		used.changes.spend(time.Now())
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.refreshes[from] = used
	return isChanged
}

// pickRows returns the indexes of the cached rows, in another order for each seed. Different predicted classes come first,
// or a model that now always predicts the common class could pass.
func pickRows(keys []uint64, cached map[uint64]ml.Prediction, seed uint64) []int {
	var candidates []int
	for k, key := range keys {
		if p, ok := cached[key]; ok && !isLookedUp(p) {
			candidates = append(candidates, k)
		}
	}
	multiplier := Hash(seed) | 1
	slices.SortFunc(candidates, func(a, b int) int { return cmp.Compare(keys[a]*multiplier, keys[b]*multiplier) })
	var firsts, others []int
	isSeen := map[int]bool{}
	for _, k := range candidates {
		label := cached[keys[k]].Label
		if isSeen[label] {
			others = append(others, k)
		} else {
			firsts = append(firsts, k)
		}
		isSeen[label] = true
	}
	return slices.Concat(firsts, others)
}

// isLookedUp reports whether a node answered for a training row without its model. Whether it does depends on the other
// rows of the request.
func isLookedUp(p ml.Prediction) bool { return p.HeldOut || p.Trained && p.Abstain != "" }

// differ reports whether two predictions for a row differ by more than the rounding errors of another batch size.
func differ(old, now ml.Prediction) bool {
	const tolerance = 1e-3
	switch {
	case isLookedUp(now) || now.IsBusy || now.Abstain != "": // an app's error must not erase the evidence about it
		return false
	case old.Abstain != "":
		return true
	}
	isSameNumber := math.Abs(old.Number-now.Number) <= tolerance*math.Abs(old.Number)
	return !isSameNumber || old.Label != now.Label || !floats.EqualApprox(old.Probabilities, now.Probabilities, tolerance)
}
