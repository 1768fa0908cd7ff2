package consensus_test

import (
	"testing"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node/consensus"
	"caucus/node/team"
)

func TestPredictionByMutedMemberAloneIsNotConfident(t *testing.T) {
	for name, model := range map[string]says{"classification": 1, "regression": 800} {
		t.Run(name, func(t *testing.T) {
			abstains := modeltest.Fake(model.Card(), modeltest.Always(ml.Prediction{Abstain: "out of range"}))
			v := viewOf[ml.Model](0, abstains, abstains, model)
			v.Learned.Muted = team.IDs{"c"}
			got := answer(t, v, 10, consensus.Options{WaitAll: true})
			if got.Clear || got.Doubt != "c has the most weight, although it is muted" {
				t.Errorf("%s: clear is %v, with the doubt %q", got.Summary, got.Clear, got.Doubt)
			}
		})
	}
}
