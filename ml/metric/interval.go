package metric

import (
	"math"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"
	"gonum.org/v1/gonum/stat/distuv"

	"caucus/ml"
)

// Interval returns the 95 % confidence interval around a model's AUC, balanced accuracy or RMSE, or nil if it has none.
// Each of the rows is worth so many independent ones: fewer than 1 if they come in groups, and more if they are a sample.
func (m Metric) Interval(t Targets, p Predictions, score, worth float64) []float64 {
	rows := commonRows(p, p)
	switch {
	case len(rows) < 2 || math.IsNaN(score):
		return nil
	case m == AUC:
		return aucInterval(t, p, rows, score, worth)
	case m == BalancedAccuracy:
		return recallInterval(t, p, rows, score, worth)
	case m == RMSE:
		return rmseInterval(m.terms(t, p, rows), score, worth)
	}
	return nil
}

// aucInterval is a Wilson interval with the variance of Hanley and McNeil, so it never exceeds 1 and is not empty at an
// AUC of 1. A mistake lowers the AUC of two classes, so their mean has twice the variance that independent ones would give.
func aucInterval(t Targets, p Predictions, rows []int, auc, worth float64) []float64 {
	counts := t.classRows(rows)
	classes, inverses := 0.0, 0.0
	for _, class := range averagedClasses(counts, min(len(counts), len(p.Probabilities))) {
		in := counts[class]
		out := float64(len(rows)) - in
		if in == 0 || out == 0 {
			continue
		}
		few := max(1, worth*min(in, out))
		many := max(1, worth*max(in, out))
		inverses += (1 + (few-1)*(1-auc)/(2-auc) + (many-1)*auc/(1+auc)) / (few * many)
		classes++
	}
	if classes < 2 {
		return nil
	}
	low, high := ml.Wilson(auc, classes*classes/(2*inverses))
	return []float64{low, high}
}

// recallInterval adds up the squared margins of the classes' Wilson intervals, as Newcombe does for two proportions.
func recallInterval(t Targets, p Predictions, rows []int, mean, worth float64) []float64 {
	counts := t.classRows(rows)
	found := make([]float64, len(counts))
	for _, i := range rows {
		if p.Values[i] == t.Values[i] {
			found[int(t.Values[i])]++
		}
	}
	var below, above []float64
	for class, n := range counts {
		if n > 0 {
			recall := found[class] / n
			low, high := ml.Wilson(recall, max(1, worth*n))
			below = append(below, recall-low)
			above = append(above, high-recall)
		}
	}
	margin := func(margins []float64) float64 { return floats.Norm(margins, 2) / float64(len(margins)) }
	return []float64{max(0, mean-margin(below)), min(1, mean+margin(above))}
}

// rmseInterval takes the mean squared error to be a scaled chi-squared variable with the variance of the squares. It gives
// them at least the variance that normal errors would have: a sample without a large error understates that.
func rmseInterval(squares []float64, rmse, worth float64) []float64 {
	floats.Scale(1/stat.Mean(squares, nil), squares)
	degrees := 2 * max(1, worth*float64(len(squares))) / max(2, stat.Variance(squares, nil))
	if !(degrees >= 1) { // or NaN, if no prediction is off
		return nil
	}
	chi := distuv.ChiSquared{K: degrees}
	return []float64{rmse * math.Sqrt(degrees/chi.Quantile(0.975)), rmse * math.Sqrt(degrees/chi.Quantile(0.025))}
}
