package heldout

import (
	"math"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/team"
)

// IsOverlap reports whether a member was trained on far more of some asked rows than duplicates explain. In a table with
// few distinct rows, many new rows equal a training row. h may be nil.
func (h *Votes) IsOverlap(m *team.Member, trained, rows int) bool {
	const (
		minRows   = 5
		minShare  = 0.05 // less hardly changes a score
		nearlyAll = 0.95
	)
	if trained < minRows || float64(trained) < minShare*float64(rows) {
		return false
	}
	if h != nil {
		if chance, ok := h.chanceFor(m); ok {
			return rowmatch.IsBeyondChance(trained, rows, chance)
		}
	}
	if model, ok := m.Model.(ml.BuiltIn); ok {
		return rowmatch.IsBeyondChance(trained, rows, chanceInFile(model))
	}
	return float64(trained) >= nearlyAll*float64(rows)
}

// chanceFor bounds, from this node's table, how often a new row equals one of m's training rows. That is more often if m
// has fewer features or more rows. ok is false if the two have no feature in common.
func (h *Votes) chanceFor(m *team.Member) (chance float64, ok bool) {
	var shared []ml.Column
	for _, c := range h.Table.Columns {
		if m.Names.Has(c.Name) {
			shared = append(shared, c)
		}
	}
	if shared == nil {
		return 0, false
	}
	rows := float64(h.Table.Len())
	own := min(1, float64(h.countDuplicates(shared)+unseenTwins)/rows)
	own = min(1, own+2*math.Sqrt(own*(1-own)/rows)) // two standard errors
	return 1 - math.Pow(1-own, max(1, float64(m.Rows)/rows)), true
}

// countDuplicates returns how many rows of the table equal another in the given columns.
func (h *Votes) countDuplicates(columns []ml.Column) (duplicates int) {
	key := strings.Join(ml.Names(columns), "\x00")
	if known, ok := h.duplicates.Load(key); ok {
		return known.(int)
	}
	x := newIndex(h.Table, ml.Card{Columns: columns})
	counts := map[uint64]int{}
	for row := range h.Table.Len() {
		counts[x.encodeOwn(row).Hash()]++
	}
	for _, n := range counts {
		if n > 1 {
			duplicates += n
		}
	}
	h.duplicates.Store(key, duplicates)
	return duplicates
}
