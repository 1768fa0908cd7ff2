//go:build full

package node_test

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/internal/must"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/tests/simulation"
)

func sent(t testing.TB, n *running) map[string]int {
	t.Helper()
	sheet, err := clientOf(n).Privacy(t.Context())
	must.NoError(t, err)
	counts := map[string]int{}
	for _, s := range sheet.Sent {
		counts[s.What] += s.Count
	}
	return counts
}

func testMembersWithSameTableAreScoredOutOfFold(t *simulation.T) {
	for _, rows := range []int{400, 9000} { // only some rows of the second table are held out
		csv := patients(rows, 1, "0", "1")
		nodes := runAll(t, t.TempDir(), learner(t, "linear", csv), learner(t, "knn", csv, "sugar"), student(t, "tree", csv))
		e, fresh := scoreboard(t, nodes[0], 3), onFile(t, nodes[0], patients(3000, 2, "0", "1"))
		weights, _ := clientOf(nodes[0]).Weights(t.Context())
		counts := 0.0
		for j, s := range append(e.Members, e.Joint) {
			if later := append(fresh.Members, fresh.Joint)[j]; s.Counted != e.Rows || j > 0 && math.Abs(s.Accuracy-later.Accuracy) > 0.04 {
				t.Errorf("%s is right in %d of %d rows, and later in %.2f", s.Name, s.Correct, s.Counted, later.Accuracy)
			}
			if counts += s.Counts; j < 3 && s.Counts != weights.Members[[]int{1, 0, 2}[j]].Counts { // there, this node is first
				t.Errorf("%s counts %v, and otherwise in the weights: %+v", s.Name, s.Counts, weights.Members)
			}
		}
		if blind := e.Members[0]; e.Rows < min(rows, 1000) || blind.Rank != 3 || blind.Counts > 0.1 || math.Abs(counts-1) > 1e-4 {
			t.Errorf("%d rows: %+v", rows, e)
		}
		if w := weights.Worth; w.SelfWeight != 0 || w.Choice != "" {
			t.Errorf("all have the same rows, and yet: %+v", w)
		}
		if left := sent(t, nodes[2]); left[api.SentHeldOut] < e.Rows || left[api.SentQuestions]+left[api.SentLabelled]+sent(t, nodes[0])[api.SentMadeUp] > 0 {
			t.Errorf("this has left: %v", left)
		}
	}
}

func TestTeammatesWithOtherTablesAreScoredIfPossible(t *testing.T) {
	simulation.Run(t, testTeammatesWithOtherTablesAreScoredIfPossible)
}

func testTeammatesWithOtherTablesAreScoredIfPossible(t *simulation.T) {
	mine := patients(200, 1, "0", "1")
	half := strings.Join(strings.Split(mine, "\n")[:101], "\n")
	ana, untestable := student(t, "linear", mine), student(t, "boost", mine)
	ana.File, untestable.Table = "patients.csv", nil
	lender := lending(t, student(t, "svm", patients(200, 3, "0", "1")))
	n := runAll(t, t.TempDir(), ana, student(t, "tree", half), lender, untestable)[0]
	show := func(e api.Evaluation) (lines []string) {
		for _, s := range e.Members {
			lines = append(lines, fmt.Sprint(s.Name, " ", s.Counted, " ", s.Trained, " ", s.Note))
		}
		return lines
	}
	const cannot = "cannot be evaluated on its own training rows"
	want := []string{"boost 0 200 " + cannot, "linear 200 200 ", "svm 200 0 its lent model voted. If that was trained on these rows, the score is optimistic", "tree 0 0 not evaluated: another table, and no lent model"}
	eventually(t, fmt.Sprint(want, "[tree] patients.csv"), func() string {
		e := scoreboard(t, n, 4)
		return fmt.Sprint(show(e), fmt.Sprint(e.Unasked, " ", e.File))
	})
	const marked = "has another table. If that has some of your rows in another form, the score is optimistic"
	const bounded = cannot + ", which can only flatter it"
	want = []string{"boost 0 200 " + bounded, "linear 200 200 ", "svm 200 1 " + marked, "tree 200 100 " + marked} // one row of svm is equal by chance
	if e := onFile(t, n, mine); !slices.Equal(show(e), want) || e.Members[3].Accuracy > 0.97 {
		t.Errorf("got %q, and %+v", show(e), e.Members[3])
	}
	teach(t, n, mine) // each row is in both, and counts once
	eventually(t, "200 200", func() string {
		e := scoreboard(t, n, 4)
		return fmt.Sprint(e.Rows, e.Members[3].Counted)
	})
}

func TestClaimedTableDigestGetsNoOutOfFoldVotes(t *testing.T) {
	simulation.Run(t, testClaimedTableDigestGetsNoOutOfFoldVotes)
}

func testClaimedTableDigestGetsNoOutOfFoldVotes(t *simulation.T) {
	root := t.TempDir()
	n := run(t, root, town(t, "ana", 1))
	reader, _ := spyOn(t, root, n, town(t, "bo", 1), team.Card{})
	ana := reader.Await(t.Context(), func(v *team.View) bool { return v.Members[1].HasFolds() }).Members[1]
	spy, heard := spyOn(t, root, n, town(t, "cy", 1), team.Card{Digest: ana.Digest, Folds: team.FoldsReady})
	if got := <-heard; !strings.HasPrefix(got, `held-out{"proof":`) || !strings.Contains(got, `"places":[0,1,2,3,`) {
		t.Errorf("it was sent %.200s", got)
	} else if reply, err := spy.Cluster.Ask(t.Context(), ana.ID, heldOutTopic, []byte(got[len("held-out"):])); err == nil {
		t.Errorf("with the proof of another node, it gets %q", reply)
	}
	if e := scoreboard(t, n, 3); e.Members[2].Counted > 0 || strings.Contains(get(n, "/card"), ana.Digest) {
		t.Errorf("it is measured, or strangers get the digest: %+v", e.Members[2])
	}
	packed, err := clientOf(n).Pack(t.Context())
	must.NoError(t, err)
	unpacked, _ := gzip.NewReader(bytes.NewReader(packed.File))
	if text, _ := io.ReadAll(unpacked); bytes.Contains(text, []byte(ana.Digest)) {
		t.Error("a pack has the digest")
	}
}

var heldOutTopic = cluster.Topic{Name: "held-out"}

func TestTeamComparisonResetsWhenLastTeammateIsRemoved(t *testing.T) {
	simulation.Run(t, testTeamComparisonResetsWhenLastTeammateIsRemoved)
}

func testTeamComparisonResetsWhenLastTeammateIsRemoved(t *simulation.T) {
	root, ana := t.TempDir(), town(t, "ana", 1)
	nodes := runAll(t, root, ana, town(t, "bo", 4))
	reliesOnItself(t, nodes[0])
	if _, err := clientOf(nodes[0]).Remove(t.Context(), "bo"); err != nil {
		t.Fatal(err)
	}
	saysWorth(t, nodes[0], "no teammate can vote")
	nodes[0].Close()
	saysWorth(t, run(t, root, ana), "no teammate can vote")
}

func TestARowOnWhichAMemberAbstainsIsSentOnce(t *testing.T) {
	simulation.Run(t, testARowOnWhichAMemberAbstainsIsSentOnce)
}

func testARowOnWhichAMemberAbstainsIsSentOnce(t *simulation.T) {
	n := runAll(t, t.TempDir(), town(t, "ana", 1), town(t, "bo", 1))[0]
	scoreboard(t, n, 2)
	for _, area := range []int{1e8, 100, 101} { // each makes a new exam
		teach(t, n, fmt.Sprintf("area,year,price\n%d,1990,150000\n", area))
		scoreboard(t, n, 2)
	}
	if left := sent(t, n); left[api.SentLabelled] != 3 {
		t.Errorf("this has left: %v", left)
	}
}

func TestCorrectLabelsNeverRaiseWeightOfSwappedMember(t *testing.T) {
	simulation.Run(t, testCorrectLabelsNeverRaiseWeightOfSwappedMember)
}

func testCorrectLabelsNeverRaiseWeightOfSwappedMember(t *simulation.T) {
	n := runAll(t, t.TempDir(), owner(t, "ana", patients(300, 1, "0", "1")), owner(t, "bo", patients(300, 2, "1", "0")))[0]
	for draw := range uint64(10) {
		if _, err := clientOf(n).ClearLabels(t.Context()); err != nil {
			t.Fatal(err)
		}
		for more := range uint64(3) {
			teach(t, n, patients(10, 10*draw+more+100, "0", "1"))
			if bo := scoreboard(t, n, 2).Members[1]; bo.Counts > 0.001 {
				t.Fatalf("after %d labels of draw %d, bo counts %v", 10+10*more, draw, bo.Counts)
			}
		}
	}
}

func TestMemberWithThreeRowsDoesNotOutvoteFourHundred(t *testing.T) {
	simulation.Run(t, testMemberWithThreeRowsDoesNotOutvoteFourHundred)
}

func testMemberWithThreeRowsDoesNotOutvoteFourHundred(t *simulation.T) {
	few := owner(t, "bo", "age,sugar,state\n30,4.1,1\n50,4.5,1\n70,8.5,1\n")
	n := runAll(t, t.TempDir(), owner(t, "ana", patients(413, 1, "0", "1")), few)[0]
	c := reply(t, n, "age=50&sugar=5&for=anyone")
	if bo := c.Votes[1]; c.Label != "0" || bo.Label != "1" || bo.Weight > 0.01 || bo.Probabilities["1"] > 0.8 {
		t.Errorf("%+v", c)
	}
}

func TestSmallScaleRowIsNotSkewedByLargeScaleMember(t *testing.T) {
	simulation.Run(t, testSmallScaleRowIsNotSkewedByLargeScaleMember)
}

func testSmallScaleRowIsNotSkewedByLargeScaleMember(t *simulation.T) {
	shop := func(name string, size float64) node.Config {
		random, csv := rand.New(rand.NewPCG(1, 1)), "visitors,sales\n"
		for range 200 {
			visitors := size * (10 + 60*random.Float64())
			csv += fmt.Sprintf("%.1f,%.2f\n", visitors, visitors/10+size*random.Float64())
		}
		return owner(t, name, csv)
	}
	for _, n := range runAll(t, t.TempDir(), shop("kiosk", 1), shop("market", 50)) {
		scoreboard(t, n, 2)
		if c := reply(t, n, "visitors=35"); c.Counted != 2 || math.Abs(*c.Prediction-4) > 1 {
			t.Errorf("%s: %+v", n.Name(), c)
		}
	}
}

func TestEnsembleDoesNotUnderstateRareClassProbability(t *testing.T) {
	simulation.Run(t, testEnsembleDoesNotUnderstateRareClassProbability)
}

func testEnsembleDoesNotUnderstateRareClassProbability(t *simulation.T) {
	loans := func(rows int, seed uint64) string { // 6 % are bad
		random, csv := rand.New(rand.NewPCG(seed, 1)), "debt,state\n"
		for range rows {
			debt := random.Float64()
			csv += fmt.Sprintf("%.4f,%s\n", debt, map[bool]string{true: "bad", false: "good"}[random.Float64() < 0.12*debt])
		}
		return csv
	}
	var configs []node.Config
	for seed := range uint64(3) {
		c := student(t, train.Auto, loans(800, seed))
		c.Name = fmt.Sprint("bank-", seed)
		configs = append(configs, c)
	}
	n := runAll(t, t.TempDir(), configs...)[0]
	scoreboard(t, n, 3)
	if risk := reply(t, n, "debt=0.5&for=anyone").Shares["bad"]; risk < 0.045 || risk > 0.08 {
		t.Errorf("the risk is 0.06, and the team says %v", risk)
	}
}
