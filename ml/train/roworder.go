package train

import (
	"cmp"
	"context"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml/algorithms"
	"caucus/ml/table"
)

// isAutocorrelated reports whether consecutive rows are so alike in the given inputs that random folds are optimistic, as
// in a time series. That is so if holding them out together doubles the error of a cheap model.
func isAutocorrelated(ctx context.Context, d algorithms.Data, inputs []int) bool {
	const (
		minRows        = 50
		maxRows        = 10_000
		testedRows     = 500
		standardErrors = 3 // more than the usual two, since the errors of consecutive rows are correlated
	)
	d = only(d, sampleOf(len(d.X), maxRows))
	d = only(d, slices.Sorted(slices.Values(slices.Concat(unitsByLabel(d, 0)...)))) // one row of each unit
	if len(d.X) < minRows || len(inputs) == 0 || isMonotonic(d.Numbers) {
		return false
	}
	d = onlyInputs(d, inputs)
	tested := sampleOf(len(d.X), testedRows)
	random := nearestNeighborErrors(ctx, d, randomFolds(d), tested)
	constant := errorsOf(slices.Repeat([][]float64{baseline(d)}, len(tested)), only(d, tested))
	if !isClearlyBetter(random, constant, len(tested)) { // then similar rows give nothing away
		return false
	}
	consecutive := nearestNeighborErrors(ctx, d, consecutiveFolds(d), tested)
	rise, deviation := stat.MeanStdDev(floats.SubTo(consecutive, consecutive, random), nil)
	return rise > max(stat.Mean(random, nil), standardErrors*stat.StdErr(deviation, float64(len(tested))))
}

// isMonotonic reports whether a regression table is sorted by its target, which alone makes consecutive rows alike.
func isMonotonic(targets []float64) bool {
	descending := func(a, b float64) int { return cmp.Compare(b, a) }
	return targets != nil && (slices.IsSorted(targets) || slices.IsSortedFunc(targets, descending))
}

// randomFolds returns the test rows of five shuffled, stratified folds. Unlike newFolds, it covers every row.
func randomFolds(d algorithms.Data) [][]int {
	folds := make([][]int, 5)
	for at, row := range slices.Concat(unitsByLabel(d, 0)...) {
		folds[at%len(folds)] = append(folds[at%len(folds)], row)
	}
	return folds
}

// consecutiveFolds returns the test rows of five folds that keep consecutive rows together, like StratifiedKFold without
// shuffling. In regression, 25 blocks are dealt to the folds in turn, so that each fold spans the whole of a sorted table.
func consecutiveFolds(d algorithms.Data) [][]int {
	folds := make([][]int, 5)
	blocks := len(folds)
	if d.Numbers != nil {
		blocks = 25
	}
	for _, rows := range unitsByLabel(d, 0) {
		slices.Sort(rows)
		for at, row := range rows {
			fold := at * blocks / len(rows) % len(folds)
			folds[fold] = append(folds[fold], row)
		}
	}
	return folds
}

// nearestNeighborErrors returns the out-of-fold error of 1-NN on each of the tested rows, which are in ascending order.
// No model gains more from similar rows in its training set.
func nearestNeighborErrors(ctx context.Context, d algorithms.Data, folds [][]int, tested []int) []float64 {
	fit := func(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) {
		return algorithms.Fit(ctx, "knn", d, algorithms.Options{Params: map[string]float64{"n_neighbors": 1}})
	}
	errors := make([]float64, len(d.X))
	for _, fold := range folds {
		rows := slices.DeleteFunc(slices.Clone(fold), func(row int) bool {
			_, isTested := slices.BinarySearch(tested, row)
			return !isTested
		})
		asked := only(d, rows)
		answers := fitOrBaseline(ctx, without(d, fold), fit)(asked)
		if ctx.Err() != nil {
			break
		}
		for i, e := range errorsOf(answers, asked) {
			errors[rows[i]] = e
		}
	}
	return table.Pick(errors, tested)
}
