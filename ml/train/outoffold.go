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
	Rows    []int // all rows of a small table, or the few thousand with the lowest keys
	Answers []ml.Prediction
	Blurred []ml.Prediction // predictions for the altered rows that the blur function returned
}

// FittedOn reports whether New has fitted m on t. m may be nil.
func (m *Model) FittedOn(t *dataset.Dataset) bool { return m != nil && m.table.Value() == t }

// CrossValPredict returns out-of-fold predictions for t from clones of m. If m was fitted on t, they are the predictions
// behind its card. If m is nil or an external model, Auto stands in. If blur is not nil, the clones also predict blur(row)
// for each held-out row.
func CrossValPredict(ctx context.Context, t *dataset.Dataset, m ml.Model, blur func(row int) ml.Row) (OutOfFold, error) {
	f, _ := m.(*Model)
	if blur == nil && f.FittedOn(t) {
		return OutOfFold{Rows: f.outOfFold.rows, Answers: f.calibration.predictions(t, f.outOfFold.answers)}, nil
	}
	keys := keysIfLarge(t)
	encoder, sample := ml.NewEncoder(t.Columns), lowestKeys(sampleOf(t.Len(), t.Len()), keys, 5*enoughRows)
	d := encode(encoder, t, sample)
	d.Keys = table.Pick(keys, sample)
	ours := f != nil && len(f.card.Labels) == d.Labels
	if !ours {
		f = &Model{card: ml.Card{Kind: Auto}, classifier: &withWords{}}
	}
	var held []int
	var answers, blurred [][]float64
	for _, fold := range newFolds(d, 0) {
		predict := fitOrBaseline(ctx, without(d, fold), f.refit)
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

// sameEnsemble returns a search whose candidates have the weights of m's parts, or the prior weights if m has no parts.
func (m *Model) sameEnsemble(d algorithms.Data) *ensembleSearch {
	c := &ensembleSearch{data: d}
	parts, _ := m.classifier.Classifier.(ensemble)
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

// predictions calibrates the answers of a classifier for rows of t.
func (c calibration) predictions(t *dataset.Dataset, answers [][]float64) (predictions []ml.Prediction) {
	for _, a := range answers {
		if t.Numbers != nil {
			predictions = append(predictions, ml.Prediction{Number: a[0]})
			continue
		}
		p := make([]float64, len(a))
		c.apply(p, a)
		predictions = append(predictions, ml.Prediction{Label: mostLikely(p), Probabilities: p})
	}
	return predictions
}
