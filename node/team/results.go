package team

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml/groups"
	"caucus/node/api"
	"caucus/node/team/compare"
	"caucus/node/vote/weight"
)

// Trust is what was learnt from labelled rows, and from a table that members share. A packed team keeps it.
type Trust struct {
	Reason string                  `json:"reason"` // in words
	Power  float64                 `json:"power"`  // as in weigh.Formula
	Off    float64                 `json:"off"`    // likewise
	Best   identity.ID             `json:"best"`   // whom the reason praises
	Of     map[identity.ID]float64 `json:"of"`     // 1 is the mean, and what a newcomer gets

	Disbelieved []identity.ID `json:"disbelieved,omitempty"` // their held-out votes are too good, or refuted
}

// In returns the trust in a member, about which there may be a doubt.
func (t Trust) In(id identity.ID, doubt compare.Doubt) float64 {
	if doubt.Stops {
		return weight.Hardly
	}
	return t.Learnt(id)
}

// Factors returns what weighs the votes of a member, whatever the row. Without a column that it relies on, it has no
// more trust than the least trusted of those with its table.
func (t Trust) Factors(m *Member, doubt compare.Doubt, team []*Member) weight.Factors {
	f := weight.Factors{Trust: t.In(m.ID, doubt), IfBlind: t.Learnt(m.ID), Coded: doubt.Coded}
	for _, other := range team {
		if m.Pool != 0 && other.Pool == m.Pool {
			f.IfBlind = min(f.IfBlind, t.Learnt(other.ID))
		}
	}
	return f
}

// Learnt returns the trust in a member, whatever doubts there are.
func (t Trust) Learnt(id identity.ID) float64 { return cmp.Or(t.Of[id], 1) }

// Own is what the exam found on the rows of this node.
type Own struct {
	api.Worth
	Spread  weight.Spread                 `json:"spread,omitzero"`
	Blurred bool                          `json:"blurred,omitempty"` // the rows were the means of their groups
	Doubts  map[identity.ID]compare.Doubt `json:"doubts,omitempty"`
	Unheard bool                          `json:"-"` // no teammate has answered yet
	Models  uint64                        `json:"-"` // of the view that was examined; 0 if there are no rows for an exam
}

// Credit is how right a model is on the rows of a member. Nobody needs to type labels for that: the member has
// learnt from these rows, and knows their answers.
type Credit struct {
	Right []float64 `json:"right"` // from 0 to 1, in each group of the member

	// If labels are mixed up: the model says one label where the rows have another one.
	Says  string `json:"says,omitempty"`
	Where string `json:"where,omitempty"`
}

// fits reports whether a credit belongs to these groups. Both may come from another node.
func (c Credit) fits(s *groups.Set) bool {
	outside := func(x float64) bool { return !(x >= 0 && x <= 1) }
	return s != nil && len(c.Right) == len(s.Rows) && !slices.ContainsFunc(c.Right, outside)
}

// right returns how right each member of a team is near each group of m. -1 means that this is not known.
func (m *Member) right(team []*Member, counts func(*Member) bool) (right [][]float64) {
	if len(m.Credit) == 0 || m.Doubt.Stops {
		return nil
	}
	for g := range m.Groups.Rows {
		right = append(right, slices.Repeat([]float64{-1}, len(team)))
		for j, other := range team {
			// Who does not lend is only measured by itself, and looks too good.
			if c, ok := m.Credit[other.ID]; ok && counts(other) && other.Lends {
				right[g][j] = c.Right[g]
			}
		}
	}
	return right
}

// addDoubts stops the members whose labels are mixed up: by the exam of this node, or by most exams of the others.
func addDoubts(team []*Member, own map[identity.ID]compare.Doubt) {
	found, lead := map[identity.ID][]Credit{}, map[identity.ID]int{}
	for _, m := range team {
		if !m.CanVote() || own[m.ID].Stops {
			continue
		}
		for id, c := range m.Credit {
			if c.Says != "" {
				found[id] = append(found[id], c)
				lead[id]++
			} else if id != m.ID {
				lead[id]--
			}
		}
	}
	for _, m := range team {
		m.Doubt = own[m.ID]
		if c := found[m.ID]; len(c) >= 2 && lead[m.ID] > 0 && m.Doubt.Text == "" {
			const text = "says %.40s where all others have %.40s. Are its labels the other way round?"
			m.Doubt = compare.Doubt{Text: fmt.Sprintf(text, c[0].Says, c[0].Where), Stops: true}
		}
	}
}

// Formula returns what counts the votes of this team.
func (v *View) Formula() weight.Formula {
	f := weight.Formula{Labels: len(v.Labels), Power: v.Trust.Power, Skew: v.skew, Off: v.Trust.Off}
	f.Part, f.Spread, f.Blurred = v.Own.Part, v.Own.Spread, v.Own.Blurred
	for _, m := range v.Voters {
		if m.CanVote() && m.Number != nil {
			f.Width = max(f.Width, m.Number.Max-m.Number.Min)
		}
	}
	return f
}

// meanSkew returns that of the voters who can vote now and tell theirs, by their rows. Who lacks some labels of the team cannot know how
// rare they are, and counts with 0.
func meanSkew(voters []*Member) float64 {
	sum, rows := 0.0, 0.0
	for _, m := range voters {
		if !m.CanVote() || m.Digest == "" || m.Rows <= 0 {
			continue
		}
		if rows += float64(m.Rows); m.Unseen == nil {
			sum += float64(m.Rows) * min(max(m.Skew, 0), 1)
		}
	}
	return sum / max(rows, 1)
}

// Worth says what the team is worth on the rows of this node.
func (v *View) Worth() api.Worth {
	if v.Measured {
		return v.Own.Worth
	}
	const text = "This node is measuring the team on your own rows."
	return api.Worth{State: api.Measuring, Verdict: api.Unknown, Part: v.Own.Part, Text: text}
}

// fingerprint differs whenever an exam may have another result.
func (v *View) fingerprint() uint64 {
	h := fnv.New64()
	fmt.Fprint(h, v.Labelled)
	for _, m := range v.Voters {
		if m.CanVote() {
			fmt.Fprint(h, m.ID, m.Name, m.Version, m.version, m.Online, m.Copy != nil, m.Lent != nil, m.Doubt.Stops, m.Match, m.Folds, m.LeakCheck, m.Pool != 0)
		}
	}
	return h.Sum64()
}
