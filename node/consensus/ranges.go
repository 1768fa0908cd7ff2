package consensus

import (
	"slices"

	"caucus/ml"
	"caucus/node/input"
	"caucus/node/team"
)

// An uncheckedRange is a numeric feature whose training range only some voters know. The others, such as an app without a
// table, predict for any value, so the round checks it for them.
type uncheckedRange struct {
	index  int          // in the asked rows
	known  []*ml.Column // from the cards that have a range
	voters []int        // those whose cards have none
}

func uncheckedRanges(view *team.View, asked input.Rows) (unchecked []uncheckedRange) {
	for j, name := range asked.List {
		u := uncheckedRange{index: j}
		for i, m := range view.Voters {
			switch c := columnOf(m, name); {
			case c == nil:
			case c.IsUntyped():
				u.voters = append(u.voters, i)
			case c.IsBounded():
				u.known = append(u.known, c)
			}
		}
		if u.known != nil && u.voters != nil {
			unchecked = append(unchecked, u)
		}
	}
	return unchecked
}

// rangeDoubt names a feature of a row that got a vote, although it is implausible for every member that can tell.
func (r *Round) rangeDoubt(row int) string {
	for _, u := range r.unchecked {
		accepts := func(c *ml.Column) bool {
			x, ok := c.Read(r.Rows.Values[row][u.index])
			return !ok || !c.IsOutOfBounds(x)
		}
		hasVoted := func(i int) bool { return r.voters[i].voted(row) }
		if !slices.ContainsFunc(u.known, accepts) && slices.ContainsFunc(u.voters, hasVoted) {
			return u.known[0].Name + " is far outside every known training range"
		}
	}
	return ""
}
