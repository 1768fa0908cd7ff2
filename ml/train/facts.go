package train

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
)

// newFacts compares out-of-fold predictions with a baseline that always predicts the median, or the most common label. tested
// is the number of independent rows.
func newFacts(answers [][]float64, truth algorithms.Data, labels []string, tested int) *ml.Facts {
	truth.Labels = len(labels)
	f, fixed := &ml.Facts{}, baseline(truth)
	if truth.Numbers != nil {
		fixed[0] = stat.Quantile(0.5, stat.Empirical, slices.Sorted(slices.Values(truth.Numbers)), nil)
	}
	fixedErrors := errorsOf(slices.Repeat([][]float64{fixed}, len(answers)), truth)
	f.Fixed, f.NoBetter = stat.Mean(fixedErrors, nil), !isClearlyBetter(errorsOf(answers, truth), fixedErrors, tested)
	if truth.Numbers == nil {
		f.Always, f.Fixed, f.Rare = labels[mostLikely(fixed)], 1-f.Fixed, rarest(answers, truth.Y, labels)
	}
	return f
}

// isClearlyBetter compares two models' errors on the same rows. It reports whether the first mean is lower by 5% and by two
// standard errors. tested is the number of independent rows.
func isClearlyBetter(errors, others []float64, tested int) bool {
	gain, deviation := stat.MeanStdDev(floats.SubTo(make([]float64, len(errors)), others, errors), nil)
	return gain > max(stat.Mean(others, nil)/20, 2*stat.StdErr(deviation, float64(tested)))
}

// rarest returns the rare label with the lowest recall, or nil. A label is rare if it has at most a fifth of the rows, and
// at most half as many as the average label.
func rarest(answers [][]float64, y []int, labels []string) (worst *ml.Rare) {
	rows, found := make([]int, len(labels)), make([]int, len(labels))
	for i, label := range y {
		if rows[label]++; mostLikely(answers[i]) == label {
			found[label]++
		}
	}
	for k, n := range rows {
		isRare := n >= ml.MinRows && n*max(5, 2*len(labels)) <= len(y)
		if isRare && (worst == nil || found[k]*worst.Rows < worst.Found*n) {
			worst = &ml.Rare{Label: labels[k], Rows: n, Found: found[k], Ranks: ranks(answers, y, k)}
		}
	}
	return worst
}

// ranks reports whether the label's one-vs-rest AUC exceeds 0.5 by two standard errors (Mann-Whitney test).
func ranks(answers [][]float64, y []int, label int) bool {
	var own, others []float64
	for i, p := range answers {
		if y[i] == label {
			own = append(own, p[label])
		} else {
			others = append(others, p[label])
		}
	}
	slices.Sort(others)
	n, m, auc := float64(len(own)), float64(len(others)), 0.0
	for _, p := range own {
		below, _ := slices.BinarySearch(others, p)
		upTo, _ := slices.BinarySearch(others, math.Nextafter(p, 2))
		auc += float64(below+upTo) / (2 * n * m)
	}
	return auc-0.5 > 2*math.Sqrt((n+m+1)/(12*n*m))
}
