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
			switch c := m.Column(name); {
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

// implausibleFeature names a feature of the row that got a vote, although it is implausible for every member that can
// tell. It returns "" if there is none.
func (a assessment) implausibleFeature() string {
	for _, u := range a.round.unchecked {
		accepts := func(c *ml.Column) bool {
			x, ok := c.Read(a.round.Rows.Values[a.Row][u.index])
			return !ok || !c.IsOutOfBounds(x)
		}
		hasVoted := func(i int) bool { return a.round.Voters[i].Voted(a.Row) }
		if !slices.ContainsFunc(u.known, accepts) && slices.ContainsFunc(u.voters, hasVoted) {
			return u.known[0].Name
		}
	}
	return ""
}
