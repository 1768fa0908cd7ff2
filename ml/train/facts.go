package train

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
)

// newFacts compares the answers for held-out rows with one fixed answer. So many of the rows are independent.
func newFacts(answers [][]float64, right algorithms.Data, labels []string, tested int) *ml.Facts {
	right.Labels = len(labels)
	f, fixed := &ml.Facts{}, guess(right)
	if right.Numbers != nil {
		fixed[0] = stat.Quantile(0.5, stat.Empirical, slices.Sorted(slices.Values(right.Numbers)), nil)
	}
	fixedErrors := errorsOf(slices.Repeat([][]float64{fixed}, len(answers)), right)
	f.Fixed, f.NoBetter = stat.Mean(fixedErrors, nil), !isClearlyBetter(errorsOf(answers, right), fixedErrors, tested)
	if right.Numbers == nil {
		f.Always, f.Fixed, f.Rare = labels[mostLikely(fixed)], 1-f.Fixed, rarest(answers, right.Y, labels)
	}
	return f
}

// isClearlyBetter reports whether errors are smaller than others for the same rows: by a twentieth, and by two
// standard errors.
func isClearlyBetter(errors, others []float64, tested int) bool {
	gain, deviation := stat.MeanStdDev(floats.SubTo(make([]float64, len(errors)), others, errors), nil)
	return gain > max(stat.Mean(others, nil)/20, 2*stat.StdErr(deviation, float64(tested)))
}

// rarest returns the rare label of which the smallest part is found, or nil. Rare is at most a fifth of the rows, and
// half of an equal share.
func rarest(answers [][]float64, y []int, labels []string) (worst *ml.Rare) {
	rows, found := make([]int, len(labels)), make([]int, len(labels))
	for i, label := range y {
		if rows[label]++; mostLikely(answers[i]) == label {
			found[label]++
		}
	}
	for k, n := range rows {
		isRare := n >= ml.LeastRows && n*max(5, 2*len(labels)) <= len(y)
		if isRare && (worst == nil || found[k]*worst.Rows < worst.Found*n) {
			worst = &ml.Rare{Label: labels[k], Rows: n, Found: found[k], Ranks: ranks(answers, y, k)}
		}
	}
	return worst
}

// ranks reports whether the rows of a label get higher probabilities for it than others, by two standard errors of
// the AUC (the test of Mann and Whitney).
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
