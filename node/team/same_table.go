package team

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/input"
)

// A Match grades the evidence that two members were trained on the same table. SameCentroids or higher means the same
// table. SameOrder or higher also means that their rows can be paired.
type Match uint8

// The matches, the weakest first.
const (
	OtherTable    Match = iota
	OtherColumns        // the target columns are equal, but a feature is missing or differs: see MismatchedColumn
	SameCentroids       // equal cluster means (Card.Groups); the only evidence for a card without a comparable digest
	SameOrder           // the tables have equal target columns, row by row
	SameIDs             // both have an id column, and equal ids mean the same rows; each may lack some rows of the other
	SameCells           // all their cells are equal, in any order of the rows
)

// MatchOf returns how closely the training tables of p and other match. Either may be nil.
func (p *Profile) MatchOf(other *Profile) Match {
	switch {
	case p == nil || other == nil:
		return OtherTable
	case p == other || isSameDigest(p.Digest, other.Digest):
		return SameCells
	case p.RowIDs.Matches(other.RowIDs) && (other.LentAnswers > 0 || other.Lacks(p.Names) == ""): // answers need no column
		return SameIDs
	}
	inOrder := isSameDigest(p.Order, other.Order)
	if !inOrder && !p.Groups.SameTable(other.Groups) {
		return OtherTable
	}
	switch misfit, _ := p.MismatchedColumn(other); {
	case inOrder && misfit == "":
		return SameOrder
	case inOrder:
		return OtherColumns
	case misfit == "": // cluster means are scaled to the column ranges, so they prove nothing unless the ranges match
		return SameCentroids
	}
	return OtherTable
}

func isSameDigest(a, b string) bool { return a != "" && a == b }

// MismatchedColumn names a column in which the other member's table differs from p's, or returns "". Either the other model
// relies on the column and p lacks it (lacks is true), or the two have different values in it. With such a column, the other
// member's out-of-fold predictions are not predictions for p's rows.
func (p *Profile) MismatchedColumn(other *Profile) (column string, lacks bool) {
	if lacking := other.Lacks(p.Names); lacking != "" {
		return lacking, true
	}
	for _, its := range other.Columns {
		if j := p.Names.FindFor(other.Names, its.Name); j >= 0 && differ(p.Columns[j], its) {
			return its.Name, false
		}
	}
	if a, b := p.Number, other.Number; a != nil && b != nil && differ(a.Column(), b.Column()) {
		return cmp.Or(p.Target, "the target"), false
	}
	return "", false
}

// Lacks names a column that p's model may rely on but that is missing from the given columns, or returns "".
func (p *Profile) Lacks(asked input.Names) string {
	const maxSpare = 10 // many unimportant columns can be important together
	for n, j := range p.Lacking(asked) {
		if _, isSpare := slices.BinarySearch(p.Spare, j); !isSpare || n == maxSpare {
			return p.Columns[j].Name
		}
	}
	return ""
}

// Lacking returns the indexes of all of p's columns that are missing from the given columns, whether important or not.
func (p *Profile) Lacking(asked input.Names) (indexes []int) {
	sources := map[string]bool{} // the keys of the given columns that p has only as one-hot columns
	for _, name := range asked.List {
		if p.Names.Find(name) < 0 && p.Names.Has(name) {
			sources[ml.ColumnKey(name)] = true
		}
	}
	for j, c := range p.Columns {
		if !asked.Has(c.Name) && !hasPrefixIn(ml.ColumnKey(c.Name), sources) {
			indexes = append(indexes, j)
		}
	}
	return indexes
}

func hasPrefixIn(s string, prefixes map[string]bool) bool {
	for end := range len(s) + 1 {
		if prefixes[s[:end]] {
			return true
		}
	}
	return false
}

// differ reports whether two redacted cards show different values for a column that should hold the same data.
func differ(a, b ml.Column) bool {
	const rounding = 0.15 // tolerance as a share of the range, which a card rounds to two digits
	const maxPowerGap = 5 // percentage points of predictive power; a larger gap means an edited column
	spans := func(c ml.Column, x float64) bool { return c.Min <= x && x <= c.Max }
	switch {
	case a.Tells > 0 && b.Tells > 0 && max(a.Tells-b.Tells, b.Tells-a.Tells) > maxPowerGap:
		return true
	case a.Text != b.Text:
		return a.Date == "" && b.Date == "" // text versus number is a difference, except for dates: Python notebooks report them as text
	case a.Text:
		return len(a.Values) > 0 && len(b.Values) > 0 && (lacksCategory(a, b) || lacksCategory(b, a))
	case !a.HasRange() || !b.HasRange():
		return false
	case a.Support != b.Support: // the ends are not comparable
		return !spans(a, b.Typical) || !spans(b, a.Typical)
	}
	return max(math.Abs(a.Min-b.Min), math.Abs(a.Max-b.Max)) > rounding*min(a.Max-a.Min, b.Max-b.Min)
}

// lacksCategory reports whether column c lacks a category that is common in the other column. If c has unlisted categories
// (c.Hidden), one of them could be the missing one, so then all the common ones must be missing.
func lacksCategory(c, other ml.Column) bool {
	missing := 0
	for _, word := range other.CommonCategories() {
		if !slices.ContainsFunc(c.Values, func(own string) bool { return ml.LabelKey(own) == ml.LabelKey(word) }) {
			missing++
		}
	}
	return missing > 0 && (c.Hidden == 0 || missing == len(other.CommonCategories()))
}

func (p *Profile) knowsPersons() bool {
	return p.StatesPersons || p.Groups != nil && p.Groups.ByPersons
}

// HasOurFolds reports whether m has out-of-fold predictions for this node's rows. m may be this node.
func (m *Member) HasOurFolds() bool { return m.Match >= SameOrder && m.hasFairFolds() }

// hasFairFolds reports whether m has out-of-fold predictions that are like the votes that this node gets from it.
func (m *Member) hasFairFolds() bool { return m.HasFolds() && !m.SplitsPersons && m.BlankPersons == "" }

// matchTables finds out which members were trained on the same table, and sets their Match, TableID and PoolID. team[0] is
// this node.
func matchTables(team []*Member, learned LearnedWeights) {
	canPool := func(m *Member) bool {
		return m.hasFairFolds() && !slices.Contains(learned.Disbelieved, m.ID)
	}
	for i, m := range team {
		m.Match = team[0].Profile.MatchOf(m.Profile)
		m.SplitsPersons = m.Match >= SameOrder && team[0].StatesPersons && !m.knowsPersons() && !m.IsTrusted
		hasOurRows := m.Match == OtherColumns || m.Match < SameIDs && m.Profile != nil && team[0].RowIDs.Matches(m.RowIDs)
		m.HasOtherColumns = hasOurRows && m.Lacks(team[0].Names) != ""
		if m.Match >= SameOrder || m.HasOtherColumns {
			m.tableDigest = team[0].Digest
		}
		if !m.CanVote() {
			continue
		}
		for j := 0; j < i && (m.TableID == 0 || m.PoolID == 0 && canPool(m)); j++ {
			other := team[j]
			if !other.CanVote() { // a non-voter might match two voters whose tables differ, and so give both one TableID
				continue
			}
			match := other.Profile.MatchOf(m.Profile)
			if m.TableID == 0 && match >= SameCentroids {
				other.TableID = cmp.Or(other.TableID, j+1)
				m.TableID = other.TableID
			}
			if m.PoolID == 0 && match >= SameOrder && canPool(m) && canPool(other) {
				other.PoolID = cmp.Or(other.PoolID, j+1)
				m.PoolID = other.PoolID
			}
		}
	}
}
