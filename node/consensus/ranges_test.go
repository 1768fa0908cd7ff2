package consensus_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
)

// checking abstains on implausible values, as a built-in model does. With the zero value, it is an app without a table.
type checking struct{ max float64 }

func (m checking) Card() ml.Card {
	return ml.Card{Labels: []string{"no", "yes"}, Columns: []ml.Column{{Name: "x", Max: m.max}}}
}

func (m checking) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	return []ml.Prediction{{Label: 1, Probabilities: []float64{0.03, 0.97}, Abstain: (&ml.Checker{Column: &m.Card().Columns[0]}).Check(rows[0][0])}}, nil
}

func TestUnknownRangeDoesNotSuppressOutOfRangeWarning(t *testing.T) {
	for name, c := range map[string]struct {
		models  []checking
		isClear bool
	}{
		"beside an app":              {[]checking{{100}, {}}, false},
		"asked at the app":           {[]checking{{}, {100}}, false},
		"a teammate has such values": {[]checking{{100}, {}, {9000}}, true},
		"nobody can tell":            {[]checking{{}, {}}, true},
	} {
		t.Run(name, func(t *testing.T) {
			got := answer(t, viewOf(0, c.models...), 5000, consensus.Options{Method: api.Soft, WaitAll: true})
			hasNote := strings.Contains(fmt.Sprint(got.Notes), "x 5000 is far outside")
			if got.Clear != c.isClear || hasNote == c.isClear || (got.Counted == len(c.models)) != c.isClear {
				t.Errorf("%d votes, the doubt %q, and the notes %q", got.Counted, got.Doubt, got.Notes)
			}
		})
	}
}

func TestAnIntervalNeedsMeasuredVotersWithWeight(t *testing.T) {
	v := viewOf[ml.Model](0, says(1000), &line{slope: 100})
	for weight, want := range map[float64]bool{1: true, 100: false} {
		got := answer(t, v, 10, consensus.Options{Weights: api.FixedWeights{"b": weight}})
		if (got.Interval != nil) != want || got.Clear != want {
			t.Errorf("if the app has the weight %v, the interval is %v, and the doubt %q", weight, got.Interval, got.Doubt)
		}
	}
}
