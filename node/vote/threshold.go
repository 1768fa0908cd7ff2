package vote

import "slices"

// applyThresholds lets the members' decision thresholds overrule the most probable class, r.Label. The class whose voters
// have the most weight wins instead, provided that one of them chose it by a threshold. Shares do not change.
//
// A ballot shows only that there is a threshold, not its value, so probabilities cannot be rescaled to a common one.
func (r *Result) applyThresholds(ballots []Ballot) {
	if IsSoleCustom(ballots) && !ballots[0].ByThreshold { // an SVM's class need not be its most probable one
		r.Label = ballots[0].Label
		r.setAgreement(ballots)
	}
	if !slices.ContainsFunc(ballots, func(b Ballot) bool { return b.ByThreshold }) {
		return
	}
	support := make([]float64, len(r.Shares))
	for i, b := range ballots {
		support[b.Label] += r.Weights[i]
	}
	hard := result(ballots, r.Weights, support, -1)
	byThreshold := slices.ContainsFunc(ballots, func(b Ballot) bool { return b.ByThreshold && b.Label == hard.Label })
	if byThreshold && !hard.Tie && hard.Label != r.Label {
		hard.Shares = r.Shares
		hard.ByThreshold = true
		*r = hard
	}
}

// TieBreaker returns the class that wins if probabilities are equal: the unanimous choice of custom models, or else -1.
func TieBreaker(ballots []Ballot) int {
	if len(ballots) == 0 || slices.ContainsFunc(ballots, func(b Ballot) bool { return !b.Custom || b.Label != ballots[0].Label }) {
		return -1
	}
	return ballots[0].Label
}

// Thresholds has, for each class, the probability from which the user wants it predicted, or 0.
type Thresholds []float64

// Choose returns the class whose probability is the highest multiple of its threshold. If no class reaches its threshold,
// the most probable class without one wins, if there is any.
func (t Thresholds) Choose(probabilities []float64) int {
	named, other := -1, -1
	ratio := func(l int) float64 { return probabilities[l] / t[l] }
	for l, p := range probabilities {
		if t[l] == 0 {
			if other < 0 || p > probabilities[other]+Epsilon {
				other = l
			}
		} else if named < 0 || ratio(l) > ratio(named)+Epsilon {
			named = l
		}
	}
	isReached := named >= 0 && reaches(probabilities[named], t[named])
	if isReached || other < 0 {
		return named
	}
	return other
}

// reaches reports whether a probability is at least the threshold. A lent forest computes in float32, where 7 of 10 trees
// give just under 0.7. The allowance for that stays small beside a tiny threshold.
func reaches(probability, threshold float64) bool {
	const float32Epsilon = 0x1p-23
	return probability >= threshold-min(float32Epsilon, threshold/1000)
}

// Apply returns the result of counting the ballots with the class that t chooses. Shares and weights do not change. A nil t
// changes nothing.
func (t Thresholds) Apply(ballots []Ballot, r Result) Result {
	if t == nil || r.Label < 0 {
		return r
	}
	r.Label = t.Choose(r.Shares)
	r.ByThreshold = r.Shares[r.Label] < slices.Max(r.Shares)-Epsilon
	r.Tie = false
	r.setAgreement(ballots)
	return r
}
