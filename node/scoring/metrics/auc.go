package metrics

import (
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
	var cases caseIDs
	for _, v := range votes {
		id := cases.of(v.Case)
		p.add(truth{label: v.Label, caseID: id}, floats.MaxIdx(v.Probabilities), 0, v.Probabilities)
		p.keepLast()
		targets.Add(float64(v.Label), id)
	}
	return p.interval(metric.AUC, targets, metric.AUC.Score(targets, p.kept))
}
