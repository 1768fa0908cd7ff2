package node_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node"
	"caucus/node/addon/pack"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/tests/simulation"
)

// rareOutcome has patients of whom about a tenth are ill. With no signal, that is pure chance.
func rareOutcome(rows int, seed uint64, signal float64) string {
	random := rand.New(rand.NewPCG(seed, 7))
	var csv strings.Builder
	csv.WriteString("a,b,c,d,e,f,outcome\n")
	for range rows {
		odds := -2.5
		for range 6 {
			x := random.NormFloat64()
			odds += 0.4 * signal * x
			fmt.Fprintf(&csv, "%.3f,", x)
		}
		outcome := "well"
		if random.Float64() < 1/(1+math.Exp(-odds)) {
			outcome = "ill"
		}
		csv.WriteString(outcome + "\n")
	}
	return csv.String()
}

func hasFinding(e api.Evaluation, kind *note.Kind) bool {
	return slices.ContainsFunc(e.Findings, func(f api.EvaluationFinding) bool { return f.Code == kind.Code })
}

func scoreOf(e api.Evaluation, member string) api.Score {
	return e.Members[slices.IndexFunc(e.Members, func(s api.Score) bool { return s.Name == member })]
}

func TestRareOutcomeIsJudgedByAUC(t *testing.T) { simulation.Run(t, testRareOutcomeIsJudgedByAUC) }

func testRareOutcomeIsJudgedByAUC(t *simulation.T) {
	for signal, isUseful := range map[float64]bool{0: false, 1: true} {
		n := run(t, t.TempDir(), learner(t, "linear", rareOutcome(600, 1, signal)))
		e := scoreboard(t, n, 1)
		findings, err := clientOf(n).Doctor(t.Context())
		must.NoError(t, err)
		model := findings[len(findings)-1]
		if hasFinding(e, note.NoBetter) == isUseful || model.OK != isUseful || e.Joint.Accuracy > e.Always.Accuracy+0.02 {
			t.Errorf("with an AUC of %.2f, evaluate says %q, and doctor %q", *e.Joint.AUC, e.Verdict, model.What)
		}
	}
}

func TestChanceGetsNoPraise(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		var configs []node.Config
		for i, name := range []string{"ana", "bo", "cy", "dee", "eli", "fay"} {
			configs = append(configs, lending(t, owner(t, name, rareOutcome(200, uint64(i), 0))))
		}
		for _, n := range runAll(t, t.TempDir(), configs...) {
			w := settledWeights(t, n).Worth
			if w.Rows == 0 || w.Verdict == api.Better && hasFinding(scoreboard(t, n, len(configs)), note.NoBetter) {
				t.Errorf("%+v", w)
			}
		}
	})
}

func TestVerdictHasTheFiguresOfTheLeaderboard(t *testing.T) {
	simulation.Run(t, testVerdictHasTheFiguresOfTheLeaderboard)
}

func testVerdictHasTheFiguresOfTheLeaderboard(t *simulation.T) {
	csv := rareOutcome(800, 1, 1)
	own := learner(t, "tree", csv)
	own.SendsRows = true
	own.MinRows = ml.MinRows
	tree := run(t, t.TempDir(), own)
	linear := run(t, t.TempDir(), learner(t, "linear", csv), tree)
	run(t, t.TempDir(), learner(t, "knn", csv), tree)
	var e api.Evaluation
	eventually(t, "3", func() string {
		e = scoreboard(t, tree, 3)
		return fmt.Sprint(len(slices.DeleteFunc(e.Ranking(), func(s api.Score) bool { return s.Rank == 0 })))
	})
	weights, err := clientOf(tree).Weights(t.Context())
	must.NoError(t, err)
	w := weights.Worth
	want := api.Tested{Metric: metric.AUC, MetricAlone: *scoreOf(e, "tree").AUC, MetricTogether: *e.Joint.AUC}
	if w.Verdict != api.Better || w.Tested != want || w.Together != e.Joint.Accuracy || !hasFinding(e, note.Better) {
		t.Errorf("the verdict is %+v, and the leaderboard has %+v: %s", w, want, e.Verdict)
	}
	reported := []string{"tree", "800", metric.AUC.Format(want.MetricAlone), metric.AUC.Format(want.MetricTogether), "better"}
	if got := e.Cells.Gains[len(e.Cells.Gains)-1]; !slices.Equal(got, reported) {
		t.Errorf("the member's line is %q, want %q", got, reported)
	}

	before := scoreOf(e, "linear")
	linear.Close()
	eventually(t, "true", func() string {
		e = scoreboard(t, tree, 3)
		return fmt.Sprint(scoreOf(e, "linear").Offline)
	})
	after := scoreOf(e, "linear")
	if before.Rank != 1 || after.Rank != 0 || after.AUC == nil || *after.AUC != *before.AUC {
		t.Errorf("the best member had %+v, and offline %+v", before, after)
	}
	if hasFinding(e, note.Best) || hasFinding(e, note.NoBest) || hasFinding(e, note.TeamIsBest) {
		t.Errorf("without the best member: %s", e.Verdict)
	}
}

func TestSeparateColumnsOfTheSameRowsCountEqually(t *testing.T) {
	simulation.Run(t, testSeparateColumnsOfTheSameRowsCountEqually)
}

func testSeparateColumnsOfTheSameRowsCountEqually(t *simulation.T) {
	table := func(rows int, seed uint64) string {
		random, csv := rand.New(rand.NewPCG(seed, 3)), "a,b,c,sign\n"
		for range rows {
			a, b, c := random.NormFloat64(), random.NormFloat64(), random.NormFloat64()
			csv += fmt.Sprintf("%.3f,%.3f,%.3f,%t\n", a, b, c, a+b+c > 0)
		}
		return csv
	}
	var configs []node.Config
	for name, dropped := range map[string][]string{"ana": {"b", "c"}, "bo": {"a", "c"}, "cy": {"a", "b"}} {
		c := lending(t, learner(t, "linear", table(600, 1), dropped...))
		c.Name = name
		configs = append(configs, c)
	}
	n := runAll(t, t.TempDir(), configs...)[0]
	settledWeights(t, n)
	if e := onFile(t, n, table(1000, 2)); e.Joint.Accuracy < e.Mean.Accuracy-0.01 || e.Mean.Accuracy < 0.9 {
		t.Errorf("the ensemble has %.3f, and the plain mean %.3f", e.Joint.Accuracy, e.Mean.Accuracy)
	}
	packed, err := clientOf(n).Pack(t.Context())
	must.NoError(t, err)
	model, err := pack.Read(packed.File)
	must.NoError(t, err)
	live, saved := onFile(t, n, table(1000, 2)).Joint, onFile(t, start(t, t.TempDir(), "file", model), table(1000, 2)).Joint
	if saved.Correct != live.Correct {
		t.Errorf("the pack has %.3f, and its live team %.3f", saved.Accuracy, live.Accuracy)
	}
}
