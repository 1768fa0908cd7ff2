package vote

import "slices"

// applyThresholds lets the members' decision thresholds overrule the most probable class, r.Label. The class whose voters
// have the most weight wins instead, provided that one of them chose it by a threshold. Shares do not change.
//
// A ballot shows only that there is a threshold, not its value, so probabilities cannot be rescaled to a common one.
func (r *Result) applyThresholds(ballots []Ballot) {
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
