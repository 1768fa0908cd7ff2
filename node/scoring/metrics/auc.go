package metrics

import (
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml/metric"
)

// A BinaryVote is one vote on a row whose true label is 0 or 1.
type BinaryVote struct {
	Label         int
	Case          int // equal for dependent rows, such as one person's; 0 for an independent row
	Probabilities []float64
}

// AUCRange returns the 95 % confidence interval of the votes' AUC, as on the leaderboard. It is nil without both labels.
func AUCRange(votes []BinaryVote) []float64 {
	var p scorer
	var targets metric.Targets
	cases, previous := 0, 0
	for _, v := range slices.SortedStableFunc(slices.Values(votes), func(a, b BinaryVote) int { return a.Case - b.Case }) {
		if v.Case == 0 || v.Case != previous {
			cases++
		}
		p.add(truth{label: v.Label, caseID: cases}, floats.MaxIdx(v.Probabilities), 0, v.Probabilities)
		p.keepLast()
		targets.Add(float64(v.Label), cases)
		previous = v.Case
	}
	return p.interval(metric.AUC, targets, metric.AUC.Score(targets, p.kept))
}
