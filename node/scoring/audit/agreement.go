package audit

import (
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// minExplained is the share of the better models' deviations from the baseline that a member must reproduce to agree
// with them. One that was trained on shuffled targets reproduces about none.
const minExplained = 0.3

// isOnCentroids reports whether the voter has too few real rows to be audited on those.
func isOnCentroids(audited weight.ValidationSet, voter int) bool {
	real := 0
	for _, row := range audited {
		if row.Votes[voter].Origin != vote.Centroid {
			real++
		}
	}
	return real < weight.MinRows
}

// agrees reports whether the voter's predictions resemble the mean of those that are ahead of it. A classifier may be
// more or less confident than they are, while a number must have their scale.
func agrees(audited, witnesses weight.ValidationSet, voter int, isAhead []bool) bool {
	constant := constantPrediction(audited, voter)
	deviation := func(b *vote.Ballot) []float64 {
		if len(constant.Probabilities) == 0 {
			return []float64{b.Number - constant.Number}
		}
		return floats.SubTo(slices.Clone(constant.Probabilities), b.ForPooling(), constant.Probabilities)
	}
	var own, better []float64
	for k, row := range audited {
		its := deviation(&row.Votes[voter])
		sum, voters := make([]float64, len(its)), 0.0
		for j, isBetter := range isAhead {
			if b := &witnesses[k].Votes[j]; isBetter && b.Abstain == "" {
				floats.Add(sum, deviation(b))
				voters++
			}
		}
		floats.Scale(1/max(voters, 1), sum)
		own = append(own, its...)
		better = append(better, sum...)
	}
	if len(constant.Probabilities) > 0 {
		floats.Scale(max(0, floats.Dot(own, better)/floats.Dot(own, own)), own)
	}
	left := floats.Distance(own, better, 2)
	return left*left < (1-minExplained)*floats.Dot(better, better)
}
