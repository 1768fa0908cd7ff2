package train

import (
	"cmp"
	"context"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

const (
	triedColumns = 24    // number of columns to permute, the most informative first
	triedRows    = 500   // number of held-out rows that are predicted again for each column
	aloneRows    = 2000  // rows sampled for the leakage check, which fits models on the suspect columns alone
	maxLeaking   = 6     // largest set of columns that is checked for target leakage
	leakageFrom  = 0.98  // columns that alone reach this accuracy or R² are suspected of leakage
	exactFrom    = 0.998 // if they reach this, the target is probably computed from them
)

// A permutationTest measures permutation importance: it predicts held-out rows again, with one column's cells taken from other
// rows. Missing cells are permuted too, so missingness counts as information.
type permutationTest struct {
	columns []ml.Column
	tried   []int           // indexes of the columns to permute, the most informative first
	sample  algorithms.Data // a random sample of the training rows

	errors, baselineErrors []float64 // squared error on each tested row, for the model and for the constant baseline
	permutedErrors         []float64 // for each entry of tried, the total error with that column permuted

	gaps gapTest
}

func newPermutationTest(t *dataset.Dataset, d algorithms.Data) *permutationTest {
	tried := slices.DeleteFunc(t.MostInformative(triedColumns), func(j int) bool { return t.Columns[j].Picture }) // skip embeddings
	return &permutationTest{columns: t.Columns, tried: tried, permutedErrors: make([]float64, len(tried)), sample: only(d, sampleOf(len(d.X), aloneRows))}
}

// try measures model c's error on held-out rows, with each column permuted in turn. All calls together use at most
// triedRows rows.
func (r *permutationTest) try(c algorithms.Classifier, unseen algorithms.Data) {
	d := only(unseen, sampleOf(len(unseen.X), triedRows-len(r.errors)))
	if len(d.X) == 0 || len(r.tried) == 0 {
		return
	}
	r.errors = append(r.errors, squaredErrors(c.Predict(d.X, d.Words), d)...)
	r.gaps.try(c, d, r.columns, r.tried)
	r.baselineErrors = append(r.baselineErrors, squaredErrors(slices.Repeat([][]float64{baseline(r.sample)}, len(d.X)), d)...)
	others := only(r.sample, rand.New(rand.NewPCG(uint64(len(r.errors)), 0)).Perm(len(r.sample.X)))
	for k, column := range r.tried {
		x, words := make([][]float64, len(d.X)), d.Words
		inputs := inputsOf(r.columns, []int{column})
		for i := range x {
			x[i] = slices.Clone(d.X[i])
			for _, j := range inputs {
				x[i][j] = others.X[i][j]
			}
		}
		if r.columns[column].IsFreeText() { // all free-text columns share one bag of words, so they are permuted together
			words = others.Words[:len(x)]
		}
		r.permutedErrors[k] += floats.Sum(squaredErrors(c.Predict(x, words), d))
	}
}

// inputsOf returns the positions that some columns occupy in an encoded row of all.
func inputsOf(all []ml.Column, columns []int) (indexes []int) {
	next := 0
	for j, c := range all {
		for range c.Inputs() {
			if slices.Contains(columns, j) {
				indexes = append(indexes, next)
			}
			next++
		}
	}
	return indexes
}

// squaredErrors returns each row's squared error, which for classification is the Brier score.
func squaredErrors(answers [][]float64, truth algorithms.Data) (errors []float64) {
	for off := range slices.Chunk(residuals(answers, truth), max(1, truth.Labels)) {
		errors = append(errors, floats.Dot(off, off))
	}
	return errors
}

// result adds the most important columns, and any that leak the target, to f and returns f. A model that is no better than
// the baseline has no important columns. f goes on the model card, which names at most ml.MaxNamedColumns columns. If more
// leak together, result lists them in a copy of f, and returns the copy.
func (r *permutationTest) result(ctx context.Context, f *ml.Facts) *ml.Facts {
	if f == nil || len(r.errors) == 0 {
		return f
	}
	sum, fixed := floats.Sum(r.errors), floats.Sum(r.baselineErrors)
	order := sampleOf(len(r.tried), len(r.tried))
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(r.permutedErrors[b], r.permutedErrors[a]) })
	var relied []int
	beatsBaseline := sum < fixed && !f.NoBetter
	for _, k := range order[:min(len(order), ml.MaxNamedColumns)] {
		loss := (r.permutedErrors[k] - sum) / (fixed - sum) / 2 // halved: permuting a column adds twice the error of removing it
		if beatsBaseline && loss >= 0.0025 && r.permutedErrors[k]-sum >= (r.permutedErrors[order[0]]-sum)/20 {
			relied = append(relied, r.tried[k])
			f.Relies = append(f.Relies, ml.Reliance{Column: r.columns[r.tried[k]].Name, Loss: math.Round(100*min(loss, 1)) / 100})
		}
	}
	var suspects [][]int // column sets to check for leakage; each costs several fits, so only likely ones
	if first := r.columns[r.tried[0]]; first.Tells == 0 || first.Tells >= 40 {
		suspects = append(suspects, r.tried[:1])
	}
	for n := 1; n <= len(relied) && sum < fixed/3; n++ {
		suspects = append(suspects, relied[:n])
	}
	for n := ml.MaxNamedColumns + 1; n <= min(maxLeaking, len(order)) && len(relied) == ml.MaxNamedColumns && sum < fixed/5; n++ {
		suspects = append(suspects, table.Pick(r.tried, order[:n]))
	}
	named := f
	for _, few := range slices.CompactFunc(suspects, slices.Equal) {
		if named.GiveAway != nil && (len(named.GiveAway) < ml.MaxNamedColumns || named.Alone == 1) {
			break
		}
		alone, ok := r.leaksTarget(ctx, few)
		if !ok || 1-alone > (1-named.Alone)/2 { // blame a larger set of columns only if it halves the error of the smaller set
			continue
		}
		if len(few) > ml.MaxNamedColumns {
			named = new(*f)
		}
		named.GiveAway, named.Alone = ml.Names(table.Pick(r.columns, few)), alone
	}
	return named
}

// leaksTarget reports whether a few columns alone predict nearly every row (target leakage), and returns their accuracy or
// R².
//
// A few columns can also predict an easy data set well. But then some predictions stay wrong, and the other columns predict
// well too. So a set of several columns counts as leakage only if the others predict poorly. For comparison, the others avoid
// 50% of the constant baseline's error in the crabs data set, 70% in penguins and 96% in hawks.
func (r *permutationTest) leaksTarget(ctx context.Context, few []int) (alone float64, ok bool) {
	if len(r.sample.X) < minUnits || len(few) == len(r.columns) {
		return 0, false
	}
	alone, lead := r.scoreWith(ctx, few, leakageFrom)
	if ok = alone >= leakageFrom && lead >= 0.8; !ok || len(few) == 1 {
		return alone, ok
	}
	_, others := r.scoreWith(ctx, slices.DeleteFunc(slices.Clone(r.tried), func(j int) bool { return slices.Contains(few, j) }), 0)
	if alone >= exactFrom && len(r.sample.X) >= 50 {
		return alone, others < 0.8
	}
	return alone, others < 0.4 && r.sample.Numbers == nil // many regressions reach an R² of 0.98 without leakage
}

// scoreWith cross-validates a linear model and a small forest on the given columns, and returns the better accuracy or R².
// lead is the share of the constant baseline's error that this model avoids. A model drops out as soon as it cannot
// reach the score least.
func (r *permutationTest) scoreWith(ctx context.Context, columns []int, least float64) (score, lead float64) {
	d := onlyInputs(r.sample, inputsOf(r.columns, columns))
	errorsOf, folds := errorsOf, newFolds(d, 0)
	if d.Numbers != nil {
		errorsOf = squaredErrors
	}
	fixed := stat.Mean(errorsOf(slices.Repeat([][]float64{baseline(d)}, len(d.X)), d), nil)
	lowest, maxErrors := fixed, (1-least)*float64(len(d.X))
	if d.Numbers != nil {
		maxErrors *= fixed
	}
	for kind, params := range map[string]map[string]float64{"linear": {"n_knots": 3}, "randforest": {"n_estimators": 15, "min_samples_leaf": 1}} {
		fit := func(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) {
			return algorithms.Fit(ctx, kind, d, algorithms.Options{Params: params, NoClassWeights: true})
		}
		var errors []float64
		for _, fold := range folds {
			if asked := only(d, fold); kind != "linear" || d.Labels <= manyLabels {
				errors = append(errors, errorsOf(fitOrBaseline(ctx, without(d, fold), fit)(asked), asked)...)
			}
			if floats.Sum(errors) > maxErrors {
				errors = nil
				break
			}
		}
		if errors != nil && ctx.Err() == nil {
			lowest = min(lowest, stat.Mean(errors, nil))
		}
	}
	if lead = 1 - lowest/max(fixed, 1e-300); d.Numbers != nil {
		return lead, lead
	}
	return 1 - lowest, lead
}
