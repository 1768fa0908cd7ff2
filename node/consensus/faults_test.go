package consensus_test

import (
	"context"
	"slices"
	"testing"

	"caucus/ml"
	"caucus/node/consensus"
	"caucus/node/team"
)

type abstains struct{ says }

func (abstains) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	return slices.Repeat([]ml.Prediction{{Abstain: "out of range"}}, len(rows)), nil
}

func TestPredictionByMutedMemberAloneIsNotConfident(t *testing.T) {
	for name, model := range map[string]says{"classification": 1, "regression": 800} {
		t.Run(name, func(t *testing.T) {
			v := viewOf[ml.Model](0, abstains{model}, abstains{model}, model)
			v.Learned.Muted = team.IDs{"c"}
			got := answer(t, v, 10, consensus.Options{WaitAll: true})
			if got.Clear || got.Doubt != "c has the most weight, although it is muted" {
				t.Errorf("%s: clear is %v, with the doubt %q", got.Summary, got.Clear, got.Doubt)
			}
		})
	}
}
