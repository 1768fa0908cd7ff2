package train

import (
	"cmp"
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// The tests for time order fit small models on a sample. docs/development/decisions/diagnostics.md has their error rates.
const (
	minOrderedRows    = 50
	orderSampleRows   = 5000
	orderTestedRows   = 500
	orderSignificance = 3 // standard errors; more than the usual two, since the errors of consecutive rows are correlated
)

// FindTimeOrder returns the order of t's rows if random folds would be optimistic for later rows, and otherwise nil. It
// tries the order of the dates, and then that of the file. The result depends on the whole table, including its ignored
// columns, and on no model or seed. So members with the same table agree.
func FindTimeOrder(ctx context.Context, t *dataset.Dataset) *TimeOrder {
	t = t.WithIgnored()
	if t.IsRandomSplit || t.Len() < minOrderedRows || len(t.Labels) == 1 || (ml.Card{Columns: t.Columns}).IsImageModel() {
		return nil
	}
	inputs := inputsOf(t.Columns, t.MostInformative(triedColumns))
	if len(inputs) == 0 {
		return nil
	}
	for _, order := range candidateOrders(t) {
		rows, inSample := order.sample()
		if len(rows) < minOrderedRows {
			continue
		}
		d := onlyInputs(encode(ml.NewEncoder(t.Columns), t, rows), inputs)
		d.Units = nil // the sample has one row of each
		isDrifting := order.FollowsDates && drifts(ctx, d)
		if !isDrifting && !isAutocorrelated(ctx, d, inSample) {
			continue
		}
		if order.hasFewEpisodes(t.Y, len(t.Labels)) {
			return order.byClass(t.Y)
		}
		return order
	}
	return nil
}

// candidateOrders returns the orders in which t's rows may have been recorded.
func candidateOrders(t *dataset.Dataset) (orders []*TimeOrder) {
	rows := sampleOf(t.Len(), t.Len())
	if dates, name := t.Dates(); dates != nil && !ml.IsBirthday(name) && !isShuffled(dates) {
		byDate := slices.Clone(rows)
		slices.SortStableFunc(byDate, func(a, b int) int { return cmp.Compare(dates[a], dates[b]) })
		orders = append(orders, &TimeOrder{FollowsDates: true, series: [][]int{byDate}, units: t.Units})
		if slices.Equal(byDate, rows) {
			return orders
		}
	}
	runs := t.SortedRuns()
	return append(orders, &TimeOrder{series: groupBy(rows, func(row int) int { return int(runs[row]) }), units: t.Units})
}

// isShuffled reports whether the order of the rows has nothing to do with their dates, even within groups. Such a table was
// probably split at random, so the rows to predict lie within its period.
func isShuffled(dates []float64) bool {
	const significance = 4 // standard deviations
	dates = slices.DeleteFunc(slices.Clone(dates), math.IsNaN)
	sorted := slices.Sorted(slices.Values(dates))
	ranks := make([]float64, len(dates))
	trend := 0.0 // rises minus falls; finds many short series, whose dates need not be correlated
	for i, date := range dates {
		rank, _ := slices.BinarySearch(sorted, date)
		ranks[i] = float64(rank)
		trend += float64(cmp.Compare(date, dates[max(0, i-1)]))
	}
	if len(dates) < minOrderedRows {
		return false
	}
	n := float64(len(dates))
	correlation := stat.Correlation(ranks[1:], ranks[:len(ranks)-1], nil)
	return math.Abs(trend) < significance*math.Sqrt(n/3) && math.Abs(correlation) < significance/math.Sqrt(n)
}

// sample returns one row of each unit, and their order as indexes into that list. Of a large table it takes stretches of
// consecutive rows, because a uniform sample would lack their neighbours.
func (o *TimeOrder) sample() (rows []int, inSample *TimeOrder) {
	const stretches = 20
	var firsts, seriesOf []int
	seen := map[int32]int{}
	for index, series := range o.series {
		firsts = append(firsts, o.firstsOfUnits(series, seen)...)
		for len(seriesOf) < len(firsts) {
			seriesOf = append(seriesOf, index)
		}
	}
	var taken []int
	period := len(firsts)/stretches + 1
	for at := range firsts {
		if at%period <= orderSampleRows/stretches {
			taken = append(taken, at)
		}
	}
	series := groupBy(sampleOf(len(taken), len(taken)), func(i int) int { return seriesOf[taken[i]] })
	return table.Pick(firsts, taken), &TimeOrder{series: series}
}

// isAutocorrelated reports whether consecutive rows are so alike that holding them out together doubles the error of 1-NN.
func isAutocorrelated(ctx context.Context, d algorithms.Data, order *TimeOrder) bool {
	tested := sampleOf(len(d.X), orderTestedRows)
	random := nearestNeighborErrors(ctx, d, randomFolds(d), tested)
	constant := errorsOf(slices.Repeat([][]float64{baseline(d)}, len(tested)), only(d, tested))
	if !isClearlyBetter(random, constant, len(tested)) { // then similar rows give nothing away
		return false
	}
	return risesBy(1, random, nearestNeighborErrors(ctx, d, order.byClass(d.Y).Folds(), tested))
}

// drifts reports whether a small forest is clearly worse on the newest fifth of the rows unless it is trained on some of
// them. d is sorted by date.
func drifts(ctx context.Context, d algorithms.Data) bool {
	newest := sampleOf(len(d.X), len(d.X))[len(d.X)-len(d.X)/foldCount:]
	tested := table.Pick(newest, sampleOf(len(newest), len(newest)/2))
	fit := func(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) {
		options := algorithms.Options{Params: map[string]float64{"n_estimators": 20}, NoClassWeights: true}
		return algorithms.Fit(ctx, "randforest", d, options)
	}
	asked := only(d, tested)
	informed := fitOrBaseline(ctx, without(d, tested), fit)(asked)
	ahead := fitOrBaseline(ctx, without(d, newest), fit)(asked)
	return ctx.Err() == nil && risesBy(0.2, errorsOf(informed, asked), errorsOf(ahead, asked))
}

// risesBy compares two errors for each row. It reports whether their mean rises significantly, and by more than that share.
func risesBy(share float64, before, after []float64) bool {
	rise, deviation := stat.MeanStdDev(floats.SubTo(make([]float64, len(after)), after, before), nil)
	return rise > max(share*stat.Mean(before, nil), orderSignificance*stat.StdErr(deviation, float64(len(after))))
}

// randomFolds returns the test rows of five shuffled, stratified folds. Unlike newFolds, it covers every row.
func randomFolds(d algorithms.Data) [][]int {
	folds := make([][]int, foldCount)
	for at, row := range slices.Concat(unitsByLabel(d, 0)...) {
		folds[at%len(folds)] = append(folds[at%len(folds)], row)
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

// isClearlyBetter compares two models' errors on the same rows. It reports whether the first mean is lower by 5% and by two
// standard errors. tested is the number of independent rows.
func isClearlyBetter(errors, others []float64, tested int) bool {
	gain, deviation := stat.MeanStdDev(floats.SubTo(make([]float64, len(errors)), others, errors), nil)
	return gain > max(stat.Mean(others, nil)/20, 2*stat.StdErr(deviation, float64(tested)))
}
