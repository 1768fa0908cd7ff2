package validation

import (
	"slices"

	"caucus/node/vote"
)

// reportedCeilings returns, for each voter, the most weight that reported out-of-fold votes can earn it. Such votes may
// flatter, so nothing in them counts beyond what this node has verified to be possible on its table: a voter that
// reports a lower loss than the baseline's is fitted with the baseline's votes instead. Without a baseline, all
// ceilings are equal.
func (r *Result) reportedCeilings(rows []Row) []float64 {
	voters := len(r.View.Voters)
	if r.Baseline == nil {
		return slices.Repeat([]float64{1}, voters)
	}
	capped := slices.Clone(rows)
	for k := range capped {
		capped[k].Votes = slices.Clone(rows[k].Votes)
	}
	for j := range voters {
		isFlattering := r.beatsBaseline(rows, j)
		for _, row := range capped {
			if !r.isReported(row, j) {
				continue
			}
			baseline, ok := r.Baseline[row.TableRow]
			if !ok {
				row.Votes[j] = NoVote
			} else if isFlattering {
				row.Votes[j] = baseline
			}
		}
	}
	return r.validationSet(vote.LowerWeight, capped, 2, r.equalFactors()).FitWeights(voters)
}

// isReported reports whether the voter's vote on row is out of fold only according to its owner.
func (r *Result) isReported(row Row, voter int) bool {
	b := &row.Votes[voter]
	return b.Abstain == "" && r.credibility[voter].origin(b.Origin) == vote.Reported
}

// beatsBaseline reports whether the voter's reported votes have a lower loss than the baseline's on the same rows.
func (r *Result) beatsBaseline(rows []Row, voter int) bool {
	lead := 0.0
	for _, row := range rows {
		if baseline, ok := r.Baseline[row.TableRow]; ok && r.isReported(row, voter) {
			b := &row.Votes[voter]
			lead += row.Loss(baseline.Probabilities, baseline.Number) - row.Loss(b.ForPooling(), b.Number)
		}
	}
	return lead > 0
}
