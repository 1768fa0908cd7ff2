package node_test

import (
	"encoding/json"
	"fmt"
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

// patients are made up. Most of those with high sugar are ill.
func patients(n int, seed uint64, well, ill string) string {
	random, csv := rand.New(rand.NewPCG(seed, 1)), "age,sugar,state\n"
	for range n {
		sugar, state := 4+5*random.Float64(), well
		if sugar+0.5*random.NormFloat64() > 6.5 {
			state = ill
		}
		csv += fmt.Sprintf("%d,%.3f,%s\n", 20+random.IntN(60), sugar, state)
	}
	return csv
}

func onNewPatients(t testing.TB, n *running, method string) api.Evaluation {
	t.Helper()
	e, err := clientOf(n).Evaluate(t.Context(), api.TestTable{CSV: patients(300, 99, "0", "1"), Method: method})
	must.NoError(t, err)
	return e
}

func teach(t testing.TB, n *running, csv string) {
	t.Helper()
	if _, err := clientOf(n).AddTable(t.Context(), api.TestTable{CSV: csv}); err != nil {
		t.Fatal(err)
	}
}

func shareLabels(t testing.TB, n *running) {
	t.Helper()
	if _, err := clientOf(n).ShareLabels(t.Context(), ""); err != nil {
		t.Fatal(err)
	}
}

func reply(t testing.TB, n *running, query string) (c api.Consensus) {
	t.Helper()
	must.NoError(t, json.Unmarshal([]byte(get(n, "/consensus?wait=all&timeout=1m&"+query)), &c))
	return c
}

func TestRowsThatAreLabelledTwiceAreReported(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		n, csv := runAll(t, t.TempDir(), owner(t, "ana", patients(40, 1, "0", "1")))[0], patients(30, 2, "0", "1")
		withIndex := ""
		for i, line := range strings.Fields(csv) {
			withIndex += fmt.Sprintf("%s,%s\n", strings.TrimPrefix(fmt.Sprint(i), "0"), line)
		}
		for i, table := range []string{csv, csv, patients(30, 3, "0", "1"), withIndex} {
			got, err := clientOf(n).AddTable(t.Context(), api.TestTable{CSV: table})
			if err != nil || strings.Contains(got.Note, "30 of these rows equal earlier ones") != (table == withIndex) {
				t.Errorf("table %d: %q, %v", i, got.Note, err)
			}
		}
	})
}

func TestLabelsDownweightLentModelOfOfflineMember(t *testing.T) {
	simulation.Run(t, testLabelsDownweightLentModelOfOfflineMember)
}

func testLabelsDownweightLentModelOfOfflineMember(t *simulation.T) {
	root, ana := t.TempDir(), owner(t, "ana", patients(40, 1, "0", "1"))
	ana.Table, ana.For = nil, api.ForAnyone
	nodes := runAll(t, root, ana, lending(t, owner(t, "bo", patients(400, 2, "1", "0"))))
	teach(t, nodes[0], patients(200, 3, "0", "1"))
	eventually(t, "1 copies, measured 0 times", lentModels(t, nodes[0]))
	nodes[1].Close()
	nodes[0].Close()
	if e := onNewPatients(t, run(t, root, ana), ""); e.Joint.Correct < 260 || e.Members[1].Counted != 300 {
		t.Errorf("%+v", e)
	}
}

func TestSingleClassMemberIsKeptForItsOwnRegion(t *testing.T) {
	simulation.Run(t, testSingleClassMemberIsKeptForItsOwnRegion)
}

func testSingleClassMemberIsKeptForItsOwnRegion(t *simulation.T) {
	days := func(name string, from int, weather string) node.Config {
		csv := "temperature,weather\n"
		for i := range 180 {
			csv += fmt.Sprintf("%.1f,%s\n", float64(from)+float64(i)/10, weather)
		}
		return owner(t, name, csv)
	}
	n := runAll(t, t.TempDir(), days("ana", 10, "mild"), days("bo", 25, "hot"), days("cy", -8, "cold"))[0]
	eventually(t, "cold ok 3/3: 1 of 3 predicts cold; bo predicts hot; ana predicts mild, but the votes for cold have more weight", consensus(n, "temperature=-5"))
}

func TestRemovedMembersLabelsAreNoLongerUsed(t *testing.T) {
	simulation.Run(t, testRemovedMembersLabelsAreNoLongerUsed)
}

func testRemovedMembersLabelsAreNoLongerUsed(t *simulation.T) {
	root := t.TempDir()
	bo := start(t, root, "bo", passengers(0, "Age"))
	ana := start(t, root, "ana", passengers(1, "Age"), bo)
	teach(t, ana, "Age,Survived\n1,yes\n2,yes\n")
	shareLabels(t, ana)
	labelled := func() string {
		weights, _ := clientOf(bo).Weights(t.Context())
		return fmt.Sprint(weights.Labels)
	}
	eventually(t, "2", labelled)
	if _, err := clientOf(bo).Remove(t.Context(), "ana"); err != nil {
		t.Fatal(err)
	}
	eventually(t, "0", labelled)
}

func TestEnsembleFollowsQueriedNodesClassEncoding(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ well, ill, note string }{
		"sound":       {"0", "1", ""},
		"reversed":    {"1", "0", "class labels swapped"},
		"other codes": {"1", "2", "its classes are 1, 2, and this node's are 0, 1"},
		"minus one":   {"-1", "1", "its classes are -1, 1, and this node's are 0, 1"},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			n := runAll(t, t.TempDir(), owner(t, "ana", patients(60, 1, "0", "1")), owner(t, "bo", patients(200, 2, c.well, c.ill)))[0]
			if e := onNewPatients(t, n, ""); e.Joint.Correct < 260 {
				t.Errorf("%+v", e.Joint)
			}
			notes := strings.Join(reply(t, n, "sugar=8&for=anyone").Notes, " ")
			if !strings.Contains(notes, c.note) || (notes == "") != (c.note == "") {
				t.Errorf("got %q, want %q", notes, c.note)
			}
			if found := n.Members(t.Context()).Differences; !strings.Contains(fmt.Sprint(found), c.note) {
				t.Errorf("the differences are %v", found)
			}
		})
	}
}

func TestMembersWithTheSameRowsAreNoWorseThanTheirMean(t *testing.T) {
	simulation.Run(t, testMembersWithTheSameRowsAreNoWorseThanTheirMean)
}

func testMembersWithTheSameRowsAreNoWorseThanTheirMean(t *simulation.T) {
	var configs []node.Config
	for _, kind := range []string{"linear", "boost", "randforest"} {
		c := owner(t, kind, patients(200, 1, "0", "1"))
		var err error
		if c.Model, err = train.New(t.Context(), c.Table, train.Options{Kind: kind}); err != nil {
			t.Fatal(err)
		}
		configs = append(configs, c)
	}
	n := runAll(t, t.TempDir(), configs...)[0]
	if got, mean := *onNewPatients(t, n, "").Joint.LogLoss, *onNewPatients(t, n, api.Soft).Joint.LogLoss; got > mean {
		t.Errorf("the log loss is %v, and that of the plain mean %v", got, mean)
	}
}

// Five people have 30 houses each, dealt out by chance.
func TestEnsembleOnIIDDataIsNoWorseAndMatchesWeights(t *testing.T) {
	simulation.Run(t, testEnsembleOnIIDDataIsNoWorseAndMatchesWeights)
}

func testEnsembleOnIIDDataIsNoWorseAndMatchesWeights(t *simulation.T) {
	var configs []node.Config
	for i := range 5 {
		configs = append(configs, owner(t, fmt.Sprint("seller-", i), houseTable(houses(30, uint64(10+i)), 1)))
	}
	for _, n := range runAll(t, t.TempDir(), configs...) {
		var c api.Consensus
		var worth api.Worth
		eventually(t, "measured 5 true", func() string {
			worth, c = n.EnsembleGain(), reply(t, n, "area=120&year=1970&for=me")
			return fmt.Sprint(worth.State, " ", c.Counted, " ", worth == n.EnsembleGain())
		})
		sum := 0.0
		for _, v := range c.Votes {
			sum += v.Weight * *v.Prediction
		}
		if worth.Verdict == api.Worse || math.Abs(c.SelfWeight-worth.SelfWeight) > 0.006 || math.Abs(sum-*c.Prediction) > 1e-6 {
			t.Errorf("%s: %+v, and by the weights %v: %+v", n.Name(), worth, sum, c)
		}
	}
}

// A model with one column has seen nearly each new row, but only by chance.
func TestRowsEqualByChanceAreNotTreatedAsTrainingRows(t *testing.T) {
	simulation.Run(t, testRowsEqualByChanceAreNotTreatedAsTrainingRows)
}

func testRowsEqualByChanceAreNotTreatedAsTrainingRows(t *simulation.T) {
	ages := "age,state\n"
	for i := range 600 {
		ages += fmt.Sprintf("%d,%d\n", 20+i%60, i/7%2)
	}
	nodes := runAll(t, t.TempDir(), owner(t, "ana", patients(100, 1, "0", "1")), owner(t, "bo", ages))
	if e := onNewPatients(t, nodes[0], ""); e.Rows != 300 {
		t.Errorf("only %d of 300 new rows count: %q", e.Rows, e.Notes)
	}
	e, err := clientOf(nodes[0]).Evaluate(t.Context(), api.TestTable{CSV: patients(100, 1, "0", "1")})
	if err != nil || e.Rows != 100 || e.Members[0].Trained != 100 {
		t.Errorf("ana's own table: %+v, %v", e, err)
	}
}

// ana has only small children, and her model decides. It cannot know how much a tall one weighs.
func TestRowOutsideDominantMembersRangeIsNotConfident(t *testing.T) {
	simulation.Run(t, testRowOutsideDominantMembersRangeIsNotConfident)
}

func testRowOutsideDominantMembersRangeIsNotConfident(t *simulation.T) {
	children := func(tallest int, more float64) string {
		csv := "height,weight\n"
		for i := range 120 {
			height := 55 + i*(tallest-55)/120
			csv += fmt.Sprintf("%d.%d,%.2f\n", height, i%10, more+0.2*float64(height-35)+float64(i%7)/10)
		}
		return csv
	}
	for _, more := range []float64{1.2, 12} { // votes that are far apart must not hide it
		n := runAll(t, t.TempDir(), owner(t, "ana", children(92, 0)), owner(t, "bo", children(112, more)))[0]
		reliesOnItself(t, n)
		usual, tall := reply(t, n, "height=80"), reply(t, n, "height=110")
		const note = "height 110 is outside the training range of ana"
		if strings.Contains(fmt.Sprint(usual.Notes), "outside") || tall.Clear || tall.Interval[1] < 15.3 ||
			!strings.Contains(fmt.Sprint(tall.Notes), note) {
			t.Errorf("%+v\n%+v", usual, tall)
		}
	}
}
