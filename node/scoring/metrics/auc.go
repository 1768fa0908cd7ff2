package metrics

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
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
	return p.aucRange(targets, metric.AUC.Score(targets, p.kept))
}

// aucRange returns the 95 % confidence interval of p's AUC with two classes, or nil if it lacks one. It is a Wilson
// interval with the variance of Hanley and McNeil, so it never exceeds 1 and is not empty at an AUC of 1.
func (p *scorer) aucRange(targets metric.Targets, auc float64) []float64 {
	var counts [3]float64 // the last is of an unknown class
	for i, class := range targets.Values {
		if !math.IsNaN(p.kept.Values[i]) {
			counts[int(class)]++
		}
	}
	if counts[0] == 0 || counts[1] == 0 {
		return nil
	}
	independent := p.rows / floats.Sum(counts[:]) / p.designEffect() // for each kept row
	few := max(1, independent*min(counts[0], counts[1]))
	many := max(1, independent*max(counts[0], counts[1]))
	rows := few * many / (1 + (few-1)*(1-auc)/(2-auc) + (many-1)*auc/(1+auc))
	low, high := ml.Wilson(auc, rows)
	return []float64{low, high}
}
