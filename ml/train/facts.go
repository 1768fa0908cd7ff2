package train

import (
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/metric"
)

// newFacts compares out-of-fold predictions with a baseline that always predicts the same.
func newFacts(answers [][]float64, truth algorithms.Data, labels []string) *ml.Facts {
	truth.Labels = len(labels)
	targets, predictions := forMetric(answers, truth)
	lead := metric.OverBaseline(targets, predictions)
	f, fixed := &ml.Facts{NoBetter: !lead.IsSignificant()}, baseline(truth)
	if truth.Numbers != nil {
		fixed[0] = stat.Quantile(0.5, stat.Empirical, slices.Sorted(slices.Values(truth.Numbers)), nil)
	}
	f.Fixed = stat.Mean(errorsOf(slices.Repeat([][]float64{fixed}, len(answers)), truth), nil)
	if truth.Numbers == nil {
		f.Always = labels[mostLikely(fixed)]
		f.Fixed = 1 - f.Fixed
		f.Rare = rarest(targets, predictions, labels)
	}
	if lead.Metric == metric.AUC && !hasTinyMinority(truth.Y) {
		f.AUC = lead.Score
	}
	return f
}

// hasTinyMinority reports whether the rows outside the largest class are too few to publish a figure about.
func hasTinyMinority(y []int) bool {
	counts := make([]int, 1+slices.Max(y))
	for _, label := range y {
		counts[label]++
	}
	return len(y)-slices.Max(counts) < ml.MinRows
}

func forMetric(answers [][]float64, truth algorithms.Data) (t metric.Targets, p metric.Predictions) {
	t.IsNumber = truth.Numbers != nil
	for i, answer := range answers {
		unit := 0
		if truth.Units != nil {
			unit = 1 + int(truth.Units[i])
		}
		if t.IsNumber {
			t.Add(truth.Numbers[i], unit)
			p.Add(answer[0], nil)
		} else {
			t.Add(float64(truth.Y[i]), unit)
			p.Add(float64(mostLikely(answer)), answer)
		}
	}
	return t, p
}

// rarest returns the rare label with the lowest recall, or nil. A label is rare if it has at most a fifth of the rows, and
// at most half as many as the average label.
func rarest(t metric.Targets, p metric.Predictions, labels []string) (worst *ml.Rare) {
	rows, found := make([]int, len(labels)), make([]int, len(labels))
	for i, label := range t.Values {
		rows[int(label)]++
		if p.Values[i] == label {
			found[int(label)]++
		}
	}
	for k, n := range rows {
		isRare := n >= ml.MinRows && n*max(5, 2*len(labels)) <= len(t.Values)
		if isRare && (worst == nil || found[k]*worst.Rows < worst.Found*n) {
			worst = &ml.Rare{Label: labels[k], Rows: n, Found: found[k], Ranks: ranks(t, p, k)}
		}
	}
	return worst
}

// ranks reports whether the AUC of one label against the rest beats the baseline.
func ranks(t metric.Targets, p metric.Predictions, label int) bool {
	t.Values = slices.Clone(t.Values)
	for i := range t.Values {
		t.Values[i] -= float64(label) // it becomes class 0, the only one with probabilities
	}
	p.Probabilities = p.Probabilities[label : label+1]
	return metric.OverBaseline(t, p).IsSignificant()
}
