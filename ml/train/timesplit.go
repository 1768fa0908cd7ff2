package train

import (
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/ml/algorithms"
	"caucus/ml/dataset"
)

// A timeSplit trains on the older rows and tests on the newest fifth, to find out whether the data drifts over time.
// Cross-validation understates that, because most folds also train on rows that are newer than the test rows.
type timeSplit struct {
	card   ml.Later
	rows   []int     // the newest rows; nil if there are no dates, or too few rows
	errors []float64 // the prediction error for each entry of rows
}

func newTimeSplit(t *dataset.Dataset, minRows int) *timeSplit {
	l := &timeSplit{}
	if l.rows, l.card.Column, l.card.Days = t.Newest(); l.rows == nil {
		return l
	}
	dates, _ := t.Dates()
	l.card.Until = ml.TrimmedMax(dates, t.Individuals, minRows)
	if isColumn := slices.Contains(ml.Names(t.Columns), l.card.Column); isColumn { // exact dates, not periods such as year + month
		step := 7 * math.Ceil(l.card.Days/20/7) // round up, so that the card does not reveal the date of a single row
		l.card.Until = step * math.Ceil(l.card.Until/step)
	}
	return l
}

// run fits a model without the newest rows, and records its errors on them. If fitting fails, it records nothing.
func (l *timeSplit) run(ctx context.Context, d algorithms.Data, fit func(algorithms.Data) (algorithms.Classifier, error)) {
	if l.rows == nil {
		return
	}
	c, err := fit(without(d, l.rows))
	if err != nil { // for example, the target is constant in the older rows
		return
	}
	newest := only(d, l.rows)
	if answers, err := predictAll(ctx, c, newest); err == nil {
		l.errors = errorsOf(answers, newest)
	}
}

// result returns the card's score on later dates. It is nil unless the error on the newest rows exceeds the usual
// cross-validation error: by 20% and by two standard errors, or at all in a regression on consecutive folds.
func (l *timeSplit) result(usual []float64, isNumber, isConsecutive bool) *ml.Later {
	if len(l.errors) == 0 || len(usual) < 2 {
		return nil
	}
	later, laterVariance := stat.MeanVariance(l.errors, nil)
	now, variance := stat.MeanVariance(usual, nil)
	standardError := math.Sqrt(laterVariance/float64(len(l.errors)) + variance/float64(len(usual)))
	margin := max(now/5, 2*standardError)
	if isNumber && isConsecutive { // the usual error already includes a drift, which the interval must still follow
		margin = 0
	}
	if later-now <= margin {
		return nil
	}
	card := l.card
	if isNumber {
		card.Error, card.Most = later, ml.ErrorBound(l.errors)
	} else {
		card.Accuracy = 1 - later
	}
	return &card
}

// errorsOf returns each row's absolute error, or its 0/1 loss for classification.
func errorsOf(answers [][]float64, truth algorithms.Data) []float64 {
	errors := make([]float64, len(answers))
	for i, answer := range answers {
		if truth.Numbers != nil {
			errors[i] = math.Abs(answer[0] - truth.Numbers[i])
		} else if mostLikely(answer) != truth.Y[i] {
			errors[i] = 1
		}
	}
	return errors
}
