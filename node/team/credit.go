package team

import (
	"fmt"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml/groups"
)

// Credit is how right a model is on the rows of a member. Nobody needs to type labels for that: the member has
// learnt from these rows, and knows their answers.
type Credit struct {
	Right []float64 `json:"right"` // the mean probability of the right label, near each group of the own rows

	// If labels are mixed up: the model mostly says one label where the rows have another one that it knows.
	Says  string `json:"says,omitempty"`
	Where string `json:"where,omitempty"`

	Times float64 `json:"times,omitempty"` // its numbers are mostly so many times the right ones: it has another unit
}

// isMixedUp reports whether the labels or the unit of a model seem to be wrong.
func (c Credit) isMixedUp() bool { return c.Says != "" || c.Times != 0 }

// fits reports whether a credit belongs to these groups. Both may come from another node.
func (c Credit) fits(s *groups.Set) bool {
	return s != nil && len(c.Right) == len(s.Rows) && !slices.ContainsFunc(c.Right, func(x float64) bool { return !(x >= 0 && x <= 1) })
}

// right returns how right each member of a team is near each group of p. -1 means that this is not known.
func (p *Profile) right(team []*Member, counts func(*Member) bool) (right [][]float64) {
	if len(p.Credit) == 0 {
		return nil
	}
	for g := range p.Groups.Rows {
		right = append(right, slices.Repeat([]float64{-1}, len(team)))
		for j, other := range team {
			if c, ok := p.Credit[other.ID]; ok && counts(other) && other.Lends { // who is only measured by itself looks too good
				right[g][j] = c.Right[g]
			}
		}
	}
	return right
}

// SameRows reports whether two members have learnt from the same table. Then they cannot measure each other.
func SameRows(a, b *groups.Set) bool {
	return a != nil && b != nil && slices.Equal(a.Rows, b.Rows) && slices.EqualFunc(a.Means, b.Means, slices.Equal)
}

// mixedUp says who seems to have mixed up the labels or the unit, because most members that measured it found that.
func mixedUp(team []*Member) map[identity.ID]string {
	found, fine, example := map[identity.ID]int{}, map[identity.ID]int{}, map[identity.ID]Credit{}
	for _, p := range team {
		if !p.CanVote() {
			continue
		}
		for id, c := range p.Credit {
			switch {
			case id == p.ID:
			case c.isMixedUp():
				found[id], example[id] = found[id]+1, c
			default:
				fine[id]++
			}
		}
	}
	notes := map[identity.ID]string{}
	for id, n := range found {
		switch c := example[id]; {
		case n < 2 || n <= fine[id]:
		case c.Times != 0:
			notes[id] = fmt.Sprintf("says %.3g times the numbers that all others have. Does it use another unit?", c.Times)
		default:
			notes[id] = fmt.Sprintf("says %s where all others have %s. Are its labels the other way round?", c.Says, c.Where)
		}
	}
	return notes
}
