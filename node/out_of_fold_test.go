//go:build full

package node_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

// cells makes a table of made-up rows. Each column is a function of the row's number and of four values of it, which are the
// same in each table with this seed. The last column has the answer.
func cells(rows int, seed uint64, header string, line func(row int, x [4]float64) []any) string {
	random, csv := rand.New(rand.NewPCG(seed, 7)), header+"\n"
	for row := range rows {
		values := line(row, [4]float64{random.Float64(), random.Float64(), random.Float64(), random.Float64()})
		csv += strings.ReplaceAll(strings.TrimSpace(fmt.Sprintln(values...)), " ", ",") + "\n"
	}
	return csv
}

// kind follows from the first value in three of four rows.
func kind(x [4]float64) string { return map[bool]string{true: "bean", false: "cone"}[x[0] > x[3]] }

func seeds(rows int, seed uint64) string {
	return cells(rows, seed, "mass,depth,width,kind", func(_ int, x [4]float64) []any { return []any{x[0], x[1], x[2], kind(x)} })
}

// origins waits until a node has measured the given number of members, and returns where their votes come from.
func origins(t testing.TB, n *running, members int) (found []string) {
	for _, s := range scoreboard(t, n, members).Members {
		found = append(found, s.Origin)
	}
	return found
}

func TestOutOfFoldVotesAreSharedOnlyForMatchingColumns(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		header string
		line   func(int, [4]float64) []any
		want   string
	}{
		"numbered, with fewer digits": {"id,mass,depth,width,kind", func(row int, x [4]float64) []any { return []any{row, float32(x[0]), x[1], x[2], kind(x)} }, "held_out"},
		"fewer columns":               {"mass,kind", func(_ int, x [4]float64) []any { return []any{x[0], kind(x)} }, "held_out"},
		"a column that tells more":    {"mass,bill,kind", func(_ int, x [4]float64) []any { return []any{x[0], x[0] - x[3], kind(x)} }, "other_columns"},
		"an edited column":            {"mass,depth,kind", func(_ int, x [4]float64) []any { return []any{x[0], (1 + x[0] - x[3]) / 2 * 1.1, kind(x)} }, "other_columns"},
		"another unit":                {"mass,depth,kind", func(_ int, x [4]float64) []any { return []any{2.2 * x[0], x[1], kind(x)} }, "other_columns"},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			nodes := runAll(t, t.TempDir(), learner(t, "linear", seeds(300, 1)), learner(t, "tree", cells(300, 1, c.header, c.line)))
			eventually(t, "[held_out "+c.want+"]", func() string { return fmt.Sprint(origins(t, nodes[0], 2)) })
			if gave := sent(t, nodes[1])[api.SentHeldOut]; (gave > 0) != (c.want == "held_out") {
				t.Errorf("the teammate has given %d held-out votes", gave)
			}
			if e := onFile(t, nodes[0], seeds(1000, 2)); e.Joint.Accuracy < e.Members[0].Accuracy-0.03 {
				t.Errorf("the team harms: %+v", e)
			}
		})
	}
}

func TestMemberDetectsItsTrainingRowsInTestFile(t *testing.T) {
	simulation.Run(t, testMemberDetectsItsTrainingRowsInTestFile)
}

func testMemberDetectsItsTrainingRowsInTestFile(t *simulation.T) {
	nodes := runAll(t, t.TempDir(), learner(t, "linear", seeds(300, 1)), learner(t, "knn", seeds(300, 2)))
	scoreboard(t, nodes[0], 2)
	narrow := func(_ int, x [4]float64) []any { return []any{x[0], x[1], kind(x)} }
	short := func(_ int, x [4]float64) []any {
		return []any{math.Round(1000*x[0]) / 1000, math.Round(1000*x[1]) / 1000, math.Round(1000*x[2]) / 1000, kind(x)}
	}
	gaps := func(row int, x [4]float64) []any {
		values := []any{x[0], x[1], x[2], kind(x)}
		values[1+row%2] = "NA"
		return values
	}
	twoDigits := func(_ int, x [4]float64) []any {
		return []any{fmt.Sprintf("%.2g", x[0]), fmt.Sprintf("%.2g", x[1]), fmt.Sprintf("%.2g", x[2]), kind(x)}
	}
	withNew := func(known int) string {
		return cells(100, 3, "mass,depth,kind", narrow) + strings.TrimPrefix(cells(known, 2, "", narrow), "\n")
	}
	for name, c := range map[string]struct{ csv, want string }{
		"less a column":         {cells(300, 2, "mass,depth,kind", narrow), "knows_part 0"},
		"with fewer digits":     {cells(300, 2, "mass,depth,width,kind", short), "knows_part 0"},
		"with gaps":             {cells(300, 2, "mass,depth,width,kind", gaps), "knows_part 0"},
		"with two digits":       {cells(300, 2, "mass,depth,width,kind", twoDigits), "knows_part 0"},
		"a part of the file":    {withNew(30), "knows_part 0"},
		"too few rows to tell":  {withNew(4), "new_row 104"},
		"new rows, less digits": {cells(300, 3, "mass,depth,width,kind", short), "new_row 300"},
	} {
		if s := onFile(t, nodes[0], c.csv).Members[0]; fmt.Sprint(s.Origin, " ", s.Counted) != c.want {
			t.Errorf("%s: %+v", name, s)
		}
	}
	if gave := sent(t, nodes[1])[api.SentHeldOut]; gave > 0 {
		t.Errorf("it has given %d held-out votes for rows that were not whole", gave)
	}
	onFile(t, nodes[0], seeds(120, 2))
	if gave := sent(t, nodes[1])[api.SentHeldOut]; gave != 120 {
		t.Errorf("its sheet counts %d of 120 held-out votes", gave)
	}
}

func TestLowCardinalityModelFileIsScoredOnAllRows(t *testing.T) {
	simulation.Run(t, testLowCardinalityModelFileIsScoredOnAllRows)
}

func testLowCardinalityModelFileIsScoredOnAllRows(t *simulation.T) {
	words := func(_ int, x [4]float64) []any {
		word := func(x float64) string { return []string{"low", "mid", "high"}[int(3*x)] }
		return []any{word(x[0]), word(x[1]), word(x[2]), kind(x)}
	}
	var file bytes.Buffer
	type saver interface{ Save(io.Writer) error }
	must.NoError(t, learner(t, "tree", cells(400, 1, "a,b,c,kind", words)).Model.(saver).Save(&file))
	model, err := train.Load(&file)
	must.NoError(t, err)
	if e := onFile(t, run(t, t.TempDir(), node.Config{Name: "ana", Model: model}), cells(300, 2, "a,b,c,kind", words)); e.Joint.Counted != 300 {
		t.Errorf("%+v", e)
	}
}

func TestTheWeightsOutlastARestartAndARemoval(t *testing.T) {
	simulation.Run(t, testTheWeightsOutlastARestartAndARemoval)
}

func testTheWeightsOutlastARestartAndARemoval(t *simulation.T) {
	root, csv := t.TempDir(), seeds(300, 1)
	ana, weak := learner(t, "linear", csv), lending(t, learner(t, "tree", csv, "mass"))
	same := lending(t, student(t, "boost", csv))
	nodes := runAll(t, root, ana, weak, same, learner(t, "bayes", seeds(300, 2)))
	eventually(t, "[ held_out held_out held_out]", func() string { return fmt.Sprint(origins(t, nodes[0], 4)) })
	eventually(t, "2", func() string { return lentModels(t, nodes[0])()[:1] })
	nodes[1].Close()
	nodes[2].Close()
	if _, err := clientOf(nodes[0]).Remove(t.Context(), "bayes"); err != nil {
		t.Fatal(err)
	}
	shown := func(n *running) string {
		text, _ := json.Marshal([]any{scoreboard(t, n, 3), reply(t, n, "mass=0.4&depth=0.5&width=0.5").Shares})
		return string(text)
	}
	eventually(t, "[held_out held_out held_out]", func() string { return fmt.Sprint(origins(t, nodes[0], 3)) })
	before := shown(nodes[0])
	if tree := scoreboard(t, nodes[0], 3).Members[2]; tree.Counts > 0.15 {
		t.Errorf("the weak copy counts too much: %+v", tree)
	}
	nodes[0].Close()
	n := run(t, root, ana)
	eventually(t, before, func() string { return shown(n) })
	n.Close()
	sorted := student(t, "linear", csv) // the same cells, in another order
	if boost := scoreboard(t, run(t, root, sorted), 3).Members[0]; boost.Counted != 300 {
		t.Errorf("its votes are lost: %+v", boost)
	}
}

func TestATeammateCannotTellWhichRowsAreLabelled(t *testing.T) {
	simulation.Run(t, testATeammateCannotTellWhichRowsAreLabelled)
}

func testATeammateCannotTellWhichRowsAreLabelled(t *simulation.T) {
	csv := seeds(4000, 1)
	ana := learner(t, "linear", csv)
	ana.Here = true
	nodes := runAll(t, t.TempDir(), ana, student(t, "bayes", csv))
	eventually(t, "[held_out held_out]", func() string { return fmt.Sprint(origins(t, nodes[0], 2)) })
	before := sent(t, nodes[1])[api.SentHeldOut]
	teach(t, nodes[0], seeds(100, 1))
	scoreboard(t, nodes[0], 2)
	e := onFile(t, nodes[0], seeds(500, 1))
	if after := sent(t, nodes[1])[api.SentHeldOut]; after != before || e.Members[0].Rank == 0 {
		t.Errorf("it was asked for %d more votes: %+v", after-before, e.Members)
	}
}

func TestSelfWeightDoesNotSuppressTeammateWithSameTable(t *testing.T) {
	simulation.Run(t, testSelfWeightDoesNotSuppressTeammateWithSameTable)
}

func testSelfWeightDoesNotSuppressTeammateWithSameTable(t *simulation.T) {
	csv := seeds(400, 1)
	contrary := cells(400, 2, "mass,depth,width,kind", func(_ int, x [4]float64) []any { return []any{x[0], x[1], x[2], kind([4]float64{x[1], 0, 0, 0.5})} })
	asker := learner(t, "knn", csv)
	asker.Trust = []string{"tree"} // or the audit would mute it, and leave no need for a self weight
	n := runAll(t, t.TempDir(), asker, learner(t, "linear", csv), learner(t, "tree", contrary))[0]
	eventually(t, "[held_out held_out ]", func() string { return fmt.Sprint(origins(t, n, 3)) })
	if e := scoreboard(t, n, 3); n.EnsembleGain().SelfWeight < 0.5 || e.Members[1].Counts < e.Members[0].Counts {
		t.Errorf("the own part is %v: %+v", n.EnsembleGain().SelfWeight, e.Members)
	}
}

func TestWeightDropsWhenInputLacksKeyFeature(t *testing.T) {
	simulation.Run(t, testWeightDropsWhenInputLacksKeyFeature)
}

func testWeightDropsWhenInputLacksKeyFeature(t *simulation.T) {
	csv := cells(400, 1, "mass,bill,kind", func(_ int, x [4]float64) []any { return []any{x[0], x[0] - x[3], kind(x)} })
	n := runAll(t, t.TempDir(), learner(t, "boost", csv), learner(t, "linear", csv, "bill"))[0]
	eventually(t, "[held_out held_out]", func() string { return fmt.Sprint(origins(t, n, 2)) })
	if with, without := reply(t, n, "mass=0.9&bill=0.2").Votes[0], reply(t, n, "mass=0.9").Votes[0]; with.Weight < 0.9 || without.Weight > 0.5 {
		t.Errorf("it counts %v with the bill, and %v without", with.Weight, without.Weight)
	}
	if e := onFile(t, n, seeds(1000, 2)); e.Joint.Accuracy < e.Members[1].Accuracy-0.03 {
		t.Errorf("%+v", e)
	}
}

func TestOutOfFoldVotesDoNotLeakColumnsRequesterLacks(t *testing.T) {
	simulation.Run(t, testOutOfFoldVotesDoNotLeakColumnsRequesterLacks)
}

func testOutOfFoldVotesDoNotLeakColumnsRequesterLacks(t *simulation.T) {
	measured := func(hivOfFirst float64) string {
		csv := cells(300, 1, "mass,hiv,kind", func(row int, x [4]float64) []any {
			return []any{x[0], map[bool]float64{true: hivOfFirst, false: x[1]}[row == 0], kind(x)}
		})
		n := runAll(t, t.TempDir(), learner(t, "bayes", csv, "hiv"), learner(t, "linear", csv))[0]
		eventually(t, "[held_out held_out]", func() string { return fmt.Sprint(origins(t, n, 2)) })
		first := onFile(t, n, cells(1, 1, "mass,kind", func(_ int, x [4]float64) []any { return []any{x[0], kind(x)} })).Members[1]
		return fmt.Sprint(first.Origin, *first.LogLoss)
	}
	if low, high := measured(0.01), measured(0.99); low != high || !strings.HasPrefix(low, "held_out") {
		t.Errorf("the vote on one row is %s, and with another cell %s", low, high)
	}
}

func TestMembersWithSameTableAreScoredOutOfFold(t *testing.T) {
	simulation.Run(t, testMembersWithSameTableAreScoredOutOfFold)
}
