package lent

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/onnx"
)

// Settings for comparing an exported ONNX file with the original Python model.
const (
	comparedRows = 200     // each row is compared twice: complete, and with one value missing
	maxMismatch  = 1. / 50 // share of rows that may differ: rounding to float32 moves a few across a decision threshold
	tolerance    = 1e-3    // tolerance for regressions, as a share of the range of the predictions

	probabilityTolerance = 0.05 // rounding may change the vote of a few trees in a forest
)

// CheckFile returns an error if file, an ONNX export of the Python model m, is unfit to give to teammates. They must be
// able to run it, it must contain no training rows, and it must agree with m on a sample of rows.
func CheckFile(ctx context.Context, file []byte, m ml.Model, rows []ml.Row) error {
	card := m.Card().Canonical()
	copied, err := Read(file, card)
	if err == nil {
		err = CheckSpeed(copied, card)
	}
	if unfit, ok := errors.AsType[*onnx.UnsupportedError](err); ok {
		return errors.New(unfit.Problem)
	} else if err != nil {
		return err
	}
	if p := ml.PropertiesOf(copied); !p.Imported || !p.Lendable {
		return errors.New("it stores training rows")
	}
	var asked []ml.Row
	for i := 0; i < len(rows); i += 1 + len(rows)/comparedRows {
		gap := slices.Clone(rows[i])
		gap[len(asked)/2%len(gap)] = ml.Value{}
		asked = append(asked, rows[i], gap)
	}
	originals, err := m.Predict(ctx, asked)
	if err != nil {
		return err
	}
	copies, err := copied.Predict(ctx, asked)
	if err != nil {
		return err
	}
	if n := countMismatches(originals, copies); float64(n) > maxMismatch*float64(len(asked)) {
		return fmt.Errorf("its exported copy predicts differently for %d of %d checked rows", n, len(asked))
	}
	return nil
}

// countMismatches returns the number of rows on which a and b disagree.
func countMismatches(a, b []ml.Prediction) (n int) {
	low, high := math.Inf(1), math.Inf(-1)
	for _, p := range a {
		low, high = min(low, p.Number), max(high, p.Number)
	}
	for i := range a {
		same := a[i].Label == b[i].Label && math.Abs(a[i].Number-b[i].Number) <= tolerance*(high-low)
		same = same && len(a[i].Probabilities) == len(b[i].Probabilities)
		if len(a[i].Probabilities) > 0 {
			same = same && floats.Distance(a[i].Probabilities, b[i].Probabilities, math.Inf(1)) <= probabilityTolerance
		}
		if !same || (a[i].Abstain == "") != (b[i].Abstain == "") {
			n++
		}
	}
	return n
}
