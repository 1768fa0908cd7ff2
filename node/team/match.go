package team

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/question"
)

// A Match says whether a member has learnt from the rows of another one, and how that is known. From SameGroups on, they
// have the same table. From SameOrder on, they also know which row is which.
type Match uint8

// The matches, the weakest first.
const (
	OtherTable   Match = iota
	OtherColumns       // as SameOrder, but a column does not fit: see Misfit
	SameGroups         // the means of their groups are equal, which is all that releases before 0.5.0 tell
	SameOrder          // their answers are equal, in the order of their files
	SameCells          // all their cells are equal, in any order of the rows
)

// MatchOf is the one test for the same table: it says how the rows of other match those of p. Either may be nil.
func (p *Profile) MatchOf(other *Profile) Match {
	switch {
	case p == nil || other == nil:
		return OtherTable
	case p == other || isSameDigest(p.Digest, other.Digest):
		return SameCells
	}
	inOrder := isSameDigest(p.Order, other.Order)
	if !inOrder && !p.Groups.SameTable(other.Groups) {
		return OtherTable
	}
	switch misfit, _ := p.Misfit(other); {
	case inOrder && misfit == "":
		return SameOrder
	case inOrder:
		return OtherColumns
	case misfit == "": // means are parts of their ranges
		return SameGroups
	}
	return OtherTable
}

func isSameDigest(a, b string) bool { return a != "" && a == b }

// Misfit names a column because of which the held-out votes of other prove nothing about questions like the rows of p.
// Either other relies on it and p lacks it, or both have it with other values.
func (p *Profile) Misfit(other *Profile) (column string, lacks bool) {
	if lacking := other.Lacks(p.Names); lacking != "" {
		return lacking, true
	}
	for _, its := range other.Columns {
		if j := p.Names.Of(other.Names, its.Name); j >= 0 && differ(p.Columns[j], its) {
			return its.Name, false
		}
	}
	if a, b := p.Number, other.Number; a != nil && b != nil && differ(ml.Column{Min: a.Min, Max: a.Max}, ml.Column{Min: b.Min, Max: b.Max}) {
		return cmp.Or(p.Target, "the answer"), false
	}
	return "", false
}

// Lacks names a column that the member may rely on, and that questions with these columns don't have.
func (p *Profile) Lacks(asked question.Names) string {
	const mostSpare = 10 // many columns that each tell little can tell much together
	for n, j := range p.Lacking(asked) {
		if _, isSpare := slices.BinarySearch(p.Spare, j); !isSpare || n == mostSpare {
			return p.Columns[j].Name
		}
	}
	return ""
}

// Lacking returns the places of all columns of the member that questions with these columns don't have.
func (p *Profile) Lacking(asked question.Names) (places []int) {
	for j, c := range p.Columns {
		isDummyOf := func(name string) bool {
			return strings.HasPrefix(ml.ColumnKey(c.Name), ml.ColumnKey(name)) && p.Names.Find(name) < 0 && p.Names.Has(name)
		}
		if !asked.Has(c.Name) && !slices.ContainsFunc(asked.List, isDummyOf) {
			places = append(places, j)
		}
	}
	return places
}

// differ reports whether the told cards of two members have other values in a column, although their rows correspond.
func differ(a, b ml.Column) bool {
	const rounding = 0.15 // of a range: a told card has two digits of it
	const mostTells = 5   // percent: a column that tells so much more or less of the answer was edited
	switch {
	case a.Tells > 0 && b.Tells > 0 && max(a.Tells-b.Tells, b.Tells-a.Tells) > mostTells:
		return true
	case a.Text != b.Text:
		return a.Date == "" && b.Date == "" // a notebook has its dates as texts
	case a.Text:
		return len(a.Values) > 0 && len(b.Values) > 0 && (lacksWord(a, b) || lacksWord(b, a))
	case !a.HasRange() || !b.HasRange():
		return false
	}
	return max(math.Abs(a.Min-b.Min), math.Abs(a.Max-b.Max)) > rounding*min(a.Max-a.Min, b.Max-b.Min)
}

// lacksWord reports whether a column lacks one of the commonest words of another one, and does not merely hide it.
func lacksWord(c, other ml.Column) bool {
	missing := 0
	for _, word := range other.CommonWords() {
		if !slices.ContainsFunc(c.Values, func(own string) bool { return ml.LabelKey(own) == ml.LabelKey(word) }) {
			missing++
		}
	}
	return missing > 0 && (c.Hidden == 0 || missing == len(other.CommonWords()))
}

// matchTables sets Match, Table and Pool of all members. The first one is this node.
func matchTables(team []*Member, trust Trust) {
	canPool := func(m *Member) bool { return m.HasFolds() && !slices.Contains(trust.Disbelieved, m.ID) }
	for i, m := range team {
		m.Match = team[0].Profile.MatchOf(m.Profile)
		if !m.CanVote() {
			continue
		}
		for j := 0; j < i && (m.Table == 0 || m.Pool == 0 && canPool(m)); j++ {
			other := team[j]
			if !other.CanVote() { // else it would join two tables for as long as it is listed
				continue
			}
			match := other.Profile.MatchOf(m.Profile)
			if m.Table == 0 && match >= SameGroups {
				other.Table = cmp.Or(other.Table, j+1)
				m.Table = other.Table
			}
			if m.Pool == 0 && match >= SameOrder && canPool(m) && canPool(other) {
				other.Pool = cmp.Or(other.Pool, j+1)
				m.Pool = other.Pool
			}
		}
	}
}
