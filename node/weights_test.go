package node_test

import (
	"testing"

	"caucus/ml"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func TestLearnedWeightsLetBestMemberOutvoteMajority(t *testing.T) {
	simulation.Run(t, testLearnedWeightsLetBestMemberOutvoteMajority)
}

func testLearnedWeightsLetBestMemberOutvoteMajority(t *simulation.T) {
	root := t.TempDir()
	ana := start(t, root, "ana", passengers(1, "Age"))
	bo := start(t, root, "bo", passengers(0, "Age"), ana)
	start(t, root, "cy", passengers(0, "Age"), ana)
	var labelled []api.Labelled
	for age := range 20 {
		row := api.Features{ByName: map[string]ml.Value{"Age": ml.Number(float64(age))}}
		labelled = append(labelled, api.Labelled{Features: &row, Label: "yes"})
	}
	if _, err := clientOf(ana).AddLabels(t.Context(), labelled); err != nil {
		t.Fatal(err)
	}
	shareLabels(t, ana)
	const summary = "yes ok 3/3: 1 of 3 predicts yes; bo and cy predict no, but the votes for yes have more weight"
	for n, reason := range map[*running]string{
		ana: "your model has extra weight (self weight) on rows like your own",
		bo:  "ana scored best on the team's 20 labelled rows", // bo learns from ana's labels
	} {
		eventually(t, summary, consensus(n, "Age=29"))
		eventually(t, reason, func() string {
			weights, _ := clientOf(n).Weights(t.Context())
			return weights.Reason
		})
	}
}
