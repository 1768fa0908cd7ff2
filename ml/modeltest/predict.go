package modeltest

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/floats/scalar"

	"caucus/ml"
)

const tolerance = 1e-6 // some models compute or store 32-bit numbers

// predict calls the model, and checks what holds for every call. Even after a failure, it returns one prediction per row.
func predict(t *testing.T, m ml.Model, rows []ml.Row) []ml.Prediction {
	t.Helper()
	given := slices.Clone(rows)
	for i := range given {
		given[i] = slices.Clone(given[i])
	}
	predictions, err := m.Predict(t.Context(), given)
	if err != nil || len(predictions) != len(rows) {
		t.Errorf("%d rows get %d predictions, and the error %v", len(rows), len(predictions), err)
		return make([]ml.Prediction, len(rows))
	}
	if !slices.EqualFunc(given, rows, slices.Equal) {
		t.Errorf("Predict changes its rows from %v to %v", rows, given)
	}
	card := m.Card()
	for i, p := range predictions {
		if err := validate(p, card); err != nil {
			t.Errorf("the row %v gets %+v: %v", rows[i], p, err)
		}
	}
	return predictions
}

// predictAll is like predict, but allows no abstention.
func predictAll(t *testing.T, m ml.Model, rows []ml.Row) []ml.Prediction {
	t.Helper()
	predictions := predict(t, m, rows)
	for i, p := range predictions {
		if p.Abstain != "" {
			t.Errorf("it abstains on %v: %s", rows[i], p.Abstain)
		}
	}
	return predictions
}

func validate(p ml.Prediction, card ml.Card) error {
	switch {
	case p.Abstain != "":
		return nil
	case math.IsNaN(p.Number), math.IsInf(p.Number, 0):
		return errors.New("the number is not finite")
	case card.Number == nil && (p.Label < 0 || p.Label >= len(card.Labels)):
		return errors.New("the class is not on the card")
	case p.Probabilities == nil:
		return nil
	case len(p.Probabilities) != len(card.Labels):
		return fmt.Errorf("the card has %d classes", len(card.Labels))
	case !scalar.EqualWithinAbs(floats.Sum(p.Probabilities), 1, tolerance):
		return errors.New("the probabilities do not sum to 1")
	case slices.Min(p.Probabilities) < 0:
		return errors.New("a probability is negative")
	}
	return nil
}

func isSame(a, b ml.Prediction) bool {
	if a.Abstain != "" || b.Abstain != "" {
		return a.Abstain == b.Abstain
	}
	sameNumber := scalar.EqualWithinAbsOrRel(a.Number, b.Number, tolerance, tolerance)
	return a.Label == b.Label && sameNumber && floats.EqualApprox(a.Probabilities, b.Probabilities, tolerance)
}

func wantSame(t *testing.T, got, want []ml.Prediction) {
	t.Helper()
	for i := range want {
		if !isSame(got[i], want[i]) {
			t.Errorf("row %d gets %+v, want %+v", i, got[i], want[i])
		}
	}
}
