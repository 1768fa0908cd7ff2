package node_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node"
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

// reliesOnItself waits until the node has found that its teammates do harm on its rows.
func reliesOnItself(t testing.TB, n *running) {
	t.Helper()
	eventually(t, "measured true", func() string {
		return fmt.Sprint(n.EnsembleGain().State, " ", n.EnsembleGain().SelfWeight > 0.9)
	})
}

func TestSelfWeightKeepsEnsembleAsGoodAsOwnModel(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(ana, bo, cy *node.Config){
		"by means":             func(_, _, _ *node.Config) {},
		"lent, without groups": func(ana, bo, cy *node.Config) { ana.Groups, *bo, *cy = nil, lending(t, *bo), lending(t, *cy) },
		"fitted elsewhere":     func(ana, _, _ *node.Config) { ana.Model = struct{ ml.Model }{ana.Model} },
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana, bo, cy := town(t, "ana", 1), town(t, "bo", 4), town(t, "cy", 5)
			prepare(&ana, &bo, &cy)
			n := runAll(t, t.TempDir(), ana, bo, cy)[0]
			reliesOnItself(t, n)
			if choice := n.EnsembleGain().Choice; !strings.Contains(choice, "--for anyone") {
				t.Errorf("the node does not say what to type: %q", choice)
			}
			e := evaluate(t, n)
			if alone := e.Members[0].Number.Error; e.Joint.Number.Error > 1.1*alone || e.Anyone.Number.Error < 5*alone {
				t.Errorf("off by %.0f alone, %+v together, %+v for anyone", alone, e.Joint.Number, e.Anyone.Number)
			}
			eventually(t, fmt.Sprint(bo.LentFile != nil), func() string { return fmt.Sprint(strings.Contains(n.EnsembleGain().Text, "of your own rows: RMSE")) })
		})
	}
}

// Who has sold only small houses still gets the team's price for a large one.
func TestSelfWeightDoesNotApplyOutsideOwnRange(t *testing.T) {
	simulation.Run(t, testSelfWeightDoesNotApplyOutsideOwnRange)
}

func testSelfWeightDoesNotApplyOutsideOwnRange(t *simulation.T) {
	sold := houses(400, 1)
	slices.SortFunc(sold, func(a, b house) int { return cmp.Compare(a.area, b.area) })
	n := runAll(t, t.TempDir(), owner(t, "ana", houseTable(sold[:100], 1)), owner(t, "bo", houseTable(sold[50:], 4)))[0]
	reliesOnItself(t, n)
	for query, mine := range map[string]bool{"area=80": true, "area=200": false, "area=200&for=me": true} {
		if reply := get(n, "/consensus?year=1970&"+query); strings.Contains(reply, `"own_part"`) != mine {
			t.Errorf("%s: %s", query, reply)
		}
	}
}
