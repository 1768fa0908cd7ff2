package train

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

// OutOfFold holds a model's out-of-fold predictions, like scikit-learn's cross_val_predict. Probabilities are in the order of
// the table's labels.
type OutOfFold struct {
	Rows    []int // indexes of the predicted rows: all of a small table, else a few thousand chosen by hash
	Answers []ml.Prediction
	Blurred []ml.Prediction // predictions for altered versions of the rows; see CrossValPredict's blur parameter
}

// Untuned tells CrossValPredict to use Auto's default mix, which is mostly linear, for regression. It cannot predict.
var Untuned = &Model{card: ml.Card{Kind: Auto}, classifier: &withWords{}}

// IsFittedOn reports whether New has fitted m on t. m may be nil, or of any kind.
func IsFittedOn(m ml.Model, t *dataset.Dataset) bool {
	fitted, _ := m.(*Model)
	return fitted != nil && fitted.table.Value() == t
}

// CrossValPredict returns out-of-fold predictions for t, from models of m's kind and parameters. If m was fitted on t, these
// are the predictions behind the score on its card. If m is nil or not from this package, the kind Auto is used.
//
// blur may be nil. It returns an altered version of a held-out row, such as its cluster's mean, to predict for Blurred.
func CrossValPredict(ctx context.Context, t *dataset.Dataset, m ml.Model, blur func(row int) ml.Row) (OutOfFold, error) {
	f, _ := m.(*Model)
	if blur == nil && IsFittedOn(m, t) {
		return OutOfFold{Rows: f.outOfFold.rows, Answers: f.calibration.predictions(t, f.outOfFold.answers)}, nil
	}
	ours := f != nil && len(f.card.Labels) == len(t.Labels)
	if !ours {
		f = Untuned
	}
	encoder := f.encoderFor(t)
	sample, d, folds := validationSample(t, encoder, timeOrderOf(ctx, t, m))
	d = f.pool(d)
	fitterOf := func(int) fitter { return f.refit }
	if !ours && d.Labels != 1 { // on some tables, the default mix is far worse than Auto
		search := newEnsembleSearch(d, folds, algorithms.Options{})
		if _, err := search.run(ctx); err != nil {
			return OutOfFold{}, err
		}
		fitterOf = search.fitterOf
	}
	var held []int
	var answers, blurred [][]float64
	for i, fold := range folds {
		predict := fitOrBaseline(ctx, without(d, fold), fitterOf(i))
		asked := only(d, fold)
		held, answers = append(held, fold...), append(answers, predict(asked)...)
		if blur != nil {
			blurRows(asked, encoder, func(k int) ml.Row { return blur(sample[fold[k]]) })
			blurred = append(blurred, predict(asked)...)
		}
		if ctx.Err() != nil {
			return OutOfFold{}, ctx.Err()
		}
	}
	c := f.calibration
	if !ours && d.Labels > 0 {
		c = calibrateGently(answers, table.Pick(d.Y, held))
	}
	return OutOfFold{table.Pick(sample, held), c.predictions(t, answers), c.predictions(t, blurred)}, nil
}

// timeOrderOf returns the result of FindTimeOrder, which m has if it was fitted on t.
func timeOrderOf(ctx context.Context, t *dataset.Dataset, m ml.Model) *TimeOrder {
	if IsFittedOn(m, t) {
		return m.(*Model).order
	}
	return FindTimeOrder(ctx, t)
}

// validationSample returns the rows of t that CrossValPredict uses, their encoding, and the test rows of each fold as indexes
// into that. The sample of a large table has the rows that New would test.
func validationSample(t *dataset.Dataset, encoder *ml.Encoder, order *TimeOrder) (sample []int, d algorithms.Data, folds [][]int) {
	keys := keysIfLarge(t)
	sample = lowestKeys(sampleOf(t.Len(), t.Len()), keys, foldCount*enoughRows)
	if order == nil {
		d = encode(encoder, t, sample)
		d.Keys = table.Pick(keys, sample)
		return sample, d, newFolds(d, 0)
	}
	folds = order.testFolds()
	sample = append(sample, slices.Concat(folds...)...)
	slices.Sort(sample)
	sample = slices.Compact(sample)
	for _, fold := range folds {
		for k, row := range fold {
			fold[k], _ = slices.BinarySearch(sample, row)
		}
	}
	d = encode(encoder, t, sample)
	return sample, d, fewerIfHeavy(d, folds)
}

// HoldOut predicts some rows of t with models like m that are fitted without them, and without the rows that must be
// held out together with them. m must be fitted on t. Each fit lacks at most about a fifth of the table.
func HoldOut(ctx context.Context, t *dataset.Dataset, m ml.Model, rows []int) (map[int]ml.Prediction, error) {
	f := m.(*Model)
	d := f.pool(encode(f.encoderFor(t), t, sampleOf(t.Len(), t.Len())))
	isAsked := make([]bool, t.Len())
	for _, row := range rows {
		isAsked[row] = true
	}
	predictions := map[int]ml.Prediction{}
	for _, heldOut := range foldsWith(d, f.order, rows) {
		fold := slices.DeleteFunc(slices.Clone(heldOut), func(row int) bool { return !isAsked[row] })
		if len(fold) == 0 {
			continue
		}
		answers := fitOrBaseline(ctx, without(d, heldOut), f.refit)(only(d, fold))
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		for k, p := range f.calibration.predictions(t, answers) {
			predictions[fold[k]] = p
		}
	}
	return predictions, nil
}

// foldsWith returns folds that have the given rows, and all that must be held out with them. order may be nil.
func foldsWith(d algorithms.Data, order *TimeOrder, rows []int) [][]int {
	if order != nil {
		return order.Folds()
	}
	folds := make([][]int, 1+foldCount*(len(wholeUnits(d, rows))-1)/len(d.X))
	foldOf := map[int]int{} // by unit
	for _, row := range rows {
		unit := row
		if d.Units != nil {
			unit = int(d.Units[row])
		}
		if _, ok := foldOf[unit]; !ok {
			foldOf[unit] = len(foldOf) % len(folds)
		}
		folds[foldOf[unit]] = append(folds[foldOf[unit]], row)
	}
	for k := range folds {
		folds[k] = wholeUnits(d, folds[k])
	}
	return folds
}

// blurRows replaces each row k of d by row(k), unless that cannot be encoded.
func blurRows(d algorithms.Data, encoder *ml.Encoder, row func(int) ml.Row) {
	for k := range d.X {
		x, words, _ := encoder.Encode(row(k))
		if x == nil {
			continue
		}
		d.X[k] = x
		if d.Words != nil {
			d.Words[k] = words
		}
	}
}

// refit fits a model with m's kind and parameters on d.
func (m *Model) refit(ctx context.Context, d algorithms.Data) (algorithms.Classifier, error) {
	if m.card.Kind == Auto && d.Labels != 1 {
		return m.sameEnsemble(d).fitAll(ctx)
	}
	return fitClassifier(ctx, m.card.Kind, d, algorithms.Options{Params: m.params})
}

// sameEnsemble prepares to refit m's ensemble on d, with the same algorithms and weights. If m is not an ensemble, all
// candidate algorithms take part with their default weights.
func (m *Model) sameEnsemble(d algorithms.Data) *ensembleSearch {
	c := &ensembleSearch{data: d}
	parts := m.parts()
	for _, k := range candidates(d, algorithms.Options{}) {
		if i := slices.IndexFunc(parts, func(p part) bool { return p.Kind == k.Kind }); i >= 0 {
			k.Share, k.Calibration = parts[i].Share, parts[i].Calibration
		} else if parts != nil {
			continue
		}
		c.candidates = append(c.candidates, k)
	}
	return c
}

// predictions converts a model's raw outputs to Predictions, with calibrated probabilities if t is a classification table.
func (c Calibration) predictions(t *dataset.Dataset, answers [][]float64) (predictions []ml.Prediction) {
	for _, a := range answers {
		if t.Numbers != nil {
			predictions = append(predictions, ml.Prediction{Number: a[0]})
			continue
		}
		p := make([]float64, len(a))
		c.Apply(p, a)
		predictions = append(predictions, ml.Prediction{Label: mostLikely(p), Probabilities: p})
	}
	return predictions
}
