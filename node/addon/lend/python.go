package lend

import (
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/onnx"
)

// How a file is compared with the model in Python from which it was made.
const (
	comparedRows = 200     // and as often with a value missing
	mostDiffer   = 1. / 50 // computing with 32 bits puts a few rows on the other side of a limit
	sameNumber   = 1e-3    // of the range of all answers
)

// CheckFile reports why a file cannot be lent for a model that runs in Python. It must be a file that teammates
// can run, without rows inside, and say the same as the model.
func CheckFile(ctx context.Context, file []byte, m ml.Model, rows []ml.Row) error {
	card := m.Card().Usual()
	copied, err := Read(file, card)
	if err == nil {
		err = Try(copied, card)
	}
	if unfit, ok := errors.AsType[*onnx.Unfit](err); ok {
		return errors.New(unfit.Problem)
	} else if err != nil {
		return err
	}
	if c, ok := copied.(*onnx.Model); !ok || c.KeepsRows() {
		return errors.New("it keeps some of your rows inside")
	}
	var asked []ml.Row
	for i := 0; i < len(rows); i += 1 + len(rows)/comparedRows {
		gap := slices.Clone(rows[i])
		gap[len(asked)/2%len(gap)] = ml.Value{}
		asked = append(asked, rows[i], gap)
	}
	said, err := m.Predict(ctx, asked)
	if err != nil {
		return err
	}
	copies, err := copied.Predict(ctx, asked)
	if err != nil {
		return err
	}
	if n := differ(said, copies); float64(n) > mostDiffer*float64(len(asked)) {
		return fmt.Errorf("its copy would say something else for %d of %d rows", n, len(asked))
	}
	return nil
}

// differ counts the rows for which two models say something else.
func differ(a, b []ml.Prediction) (n int) {
	least, most := math.Inf(1), math.Inf(-1)
	for _, p := range a {
		least, most = min(least, p.Number), max(most, p.Number)
	}
	for i := range a {
		same := a[i].Label == b[i].Label && math.Abs(a[i].Number-b[i].Number) <= sameNumber*(most-least)
		if !same || (a[i].Abstain == "") != (b[i].Abstain == "") {
			n++
		}
	}
	return n
}
