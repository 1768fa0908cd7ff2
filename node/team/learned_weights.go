package team

import (
	"cmp"
	"fmt"
	"hash/fnv"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/api"
	"caucus/node/team/compare"
	"caucus/node/vote/weight"
)

// LearnedWeights holds a weight factor for each member, and the calibration of the ensemble prediction. Both are fitted
// on rows that users have labelled, and on a training table that several members have. Package pack saves it with the
// team's models.
type LearnedWeights struct {
	Reason string                  `json:"reason"` // explanation for the user
	Power  float64                 `json:"power"`  // see weight.Formula.Power
	Margin float64                 `json:"off"`    // see weight.Formula.Margin
	Best   identity.ID             `json:"best"`   // the member that Reason names as the best
	Of     map[identity.ID]float64 `json:"of"`     // each member's learned weight; the mean and the default are 1

	Disbelieved []identity.ID `json:"disbelieved,omitempty"` // members whose out-of-fold predictions are implausible or proved false

	Muted  IDs                         `json:"muted,omitempty"`   // members that failed the audit
	CopyOf map[identity.ID]identity.ID `json:"copy_of,omitempty"` // equal values for the copies of one model

	Verdicts map[identity.ID]Verdict `json:"verdicts,omitempty"` // also of trusted members; not packed

	IsPacked bool `json:"-"` // it was read from a pack, so no validation will change it
}

// Effective returns a member's fitted weight factor, or a negligible one if it is muted or its labels seem swapped.
func (t LearnedWeights) Effective(m *Member, mismatch compare.Mismatch) float64 {
	if mismatch.Swapped || t.FailsAudit(m) {
		return weight.Negligible
	}
	return t.Fitted(m.ID)
}

// Factors returns the factors of a member's weight that don't depend on the row. LearnedCap limits the member's learned
// weight when a row lacks a column that its model relies on. It is the lowest learned weight among the members with the
// same table (equal PoolID).
func (t LearnedWeights) Factors(m *Member, mismatch compare.Mismatch, team []*Member) weight.Factors {
	f := weight.Factors{Learned: t.Effective(m, mismatch), LearnedCap: t.Fitted(m.ID)}
	f.Fixed = m.Fixed
	for _, other := range team {
		if m.PoolID != 0 && other.PoolID == m.PoolID {
			f.LearnedCap = min(f.LearnedCap, t.Fitted(other.ID))
		}
	}
	f.CopyID = t.CopyID(m, team)
	return f
}

// CopyID returns the vote.Ballot.CopyID of a member of the team.
func (t LearnedWeights) CopyID(m *Member, team []*Member) int {
	original := t.CopyOf[m.ID]
	if original == "" {
		return 0
	}
	return 1 + slices.IndexFunc(team, func(other *Member) bool { return t.CopyOf[other.ID] == original })
}

// Fitted returns a member's fitted weight factor, 1 by default. Unlike Effective, it ignores the audit and swapped labels.
func (t LearnedWeights) Fitted(id identity.ID) float64 { return cmp.Or(t.Of[id], 1) }

// OwnValidation is the result of testing the team on this node's rows.
type OwnValidation struct {
	api.Worth
	Spread         ml.Spread                        `json:"spread,omitzero"`
	Mismatches     map[identity.ID]compare.Mismatch `json:"doubts,omitempty"`
	Fading         weight.Fading                    `json:"fading,omitzero"`
	TableDoubt     TableDoubt                       `json:"table_doubt,omitempty"`
	RestsOnFewRows bool                             `json:"few_rows,omitempty"` // Worth.Tested could reveal single rows, so members don't get it
	NoTeamVotes    bool                             `json:"-"`                  // no teammate has answered yet
	Fingerprint    uint64                           `json:"-"`                  // View.Fingerprint at the test; 0 if it had no rows
}

// Stale is an OwnValidation.Fingerprint that matches no view, so the validation runs again.
const Stale = 1

// Credit is a model's score on a member's training rows. Their answers are known, so nobody has to label rows for it.
type Credit struct {
	Right []float64 `json:"right"` // score from 0 to 1 in each cluster of the member's training rows

	// An example, set if the model's labels seem swapped: it predicts Says for rows whose true label is Where.
	Says  string `json:"says,omitempty"`
	Where string `json:"where,omitempty"`
}

// fits reports whether c has one valid score for each cluster of rows in s. Both may be untrusted input from another node.
func (c Credit) fits(s *centroids.Set) bool {
	outside := func(x float64) bool { return !(x >= 0 && x <= 1) }
	return s != nil && len(c.Right) == len(s.Rows) && !slices.ContainsFunc(c.Right, outside)
}

// groupScores returns how well each member's model predicts m's training rows, as [cluster of rows][member]; -1 is unknown.
func (m *Member) groupScores(team []*Member, include func(*Member) bool) (right [][]float64) {
	if len(m.Credit) == 0 || m.Mismatch.Swapped {
		return nil
	}
	for g := range m.Groups.Rows {
		right = append(right, slices.Repeat([]float64{-1}, len(team)))
		for j, other := range team {
			// Skip a model that is not lent: it was scored only on its owner's rows, so its score would be optimistic.
			if c, ok := m.Credit[other.ID]; ok && include(other) && other.Lends {
				right[g][j] = c.Right[g]
			}
		}
	}
	return right
}

// addMismatches sets the Mismatch of each member whose labels seem to mean something else. It takes this node's own
// finding from own. If there is none, it marks the labels as swapped if at least two members found that, and they are
// the majority of those who tested the model.
func addMismatches(team []*Member, own map[identity.ID]compare.Mismatch) {
	found, lead := map[identity.ID][]Credit{}, map[identity.ID]int{}
	for _, m := range team {
		if !m.CanVote() || own[m.ID].Swapped {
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
		if m.IsTrusted {
			continue
		}
		m.Mismatch = own[m.ID]
		if c := found[m.ID]; len(c) >= 2 && lead[m.ID] > 0 && m.Mismatch.Text == "" {
			const text = "predicts %.40s where all others have %.40s. Are its class labels swapped?"
			m.Mismatch = compare.Mismatch{Text: fmt.Sprintf(text, c[0].Says, c[0].Where), Swapped: true}
		}
	}
}

// HasStandIn reports whether this node's model can be neither cross-validated nor refitted, so that a built-in model
// takes its place in validation.
func (v *View) HasStandIn() bool { return !v.Self.HasFolds() && !v.Self.IsBuiltIn() }

// Formula returns the fitted parameters for combining this team's votes.
func (v *View) Formula() weight.Formula {
	f := weight.Formula{Labels: len(v.Labels), Power: v.Learned.Power, Skew: v.skew, Margin: v.Learned.Margin}
	f.SelfWeight = v.OwnValidation.SelfWeight
	f.Spread = v.OwnValidation.Spread
	f.Fading = v.OwnValidation.Fading
	f.HasStandIn = v.HasStandIn()
	f.IsFixed = v.IsFixed()
	for _, m := range v.Voters {
		if m.CanVote() && m.Number != nil {
			target := m.Number.Column()
			f.TargetRange = max(f.TargetRange, target.Extent().Width())
		}
	}
	return f
}

// meanSkew returns the mean class imbalance of the available voters that publish one, weighted by table size. A voter that
// lacks some of the team's labels cannot know how rare they are, and counts as 0.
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

// EnsembleGain says whether the team beats this node's model on this node's rows, or that this is still being measured.
func (v *View) EnsembleGain() api.Worth {
	if v.Measured {
		return v.OwnValidation.Worth
	}
	const text = "This node is evaluating the ensemble on your rows."
	return api.Worth{State: api.Measuring, Verdict: api.Unknown, SelfWeight: v.OwnValidation.SelfWeight, Text: text}
}

// fingerprint hashes everything in the view that affects the team's evaluation. If it changes, the evaluation is repeated.
func (v *View) fingerprint() uint64 {
	h := fnv.New64()
	fmt.Fprint(h, v.Labelled, len(v.Members)-len(v.Voters)) // count non-voters: a new member is one once its card shows another task
	for _, m := range v.Voters {
		if m.CanVote() {
			fmt.Fprint(h, m.ID, m.Name, m.Version, m.version, m.Online, m.LentInUse != nil, m.Lent != nil, m.Mismatch.Swapped, m.Match, m.Folds, m.LeakCheck, m.PoolID != 0)
			fmt.Fprint(h, m.IsTrusted, m.BlankPersons)
		}
		if m.Lent != nil {
			fmt.Fprint(h, m.Lent.Version)
		}
	}
	return h.Sum64()
}
