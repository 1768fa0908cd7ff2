package node_test

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// owner is a node with a table of its own.
func owner(t testing.TB, name, csv string) node.Config {
	t.Helper()
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	if err != nil {
		t.Fatal(err)
	}
	model, err := train.New(t.Context(), table, train.Options{Kind: "linear"})
	if err != nil {
		t.Fatal(err)
	}
	return node.Config{Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// town returns houses whose usual price is multiplied by a factor.
func town(t testing.TB, name string, times float64) node.Config {
	t.Helper()
	return owner(t, name, houseTable(houses(200, uint64(name[0])), times))
}

func lending(t testing.TB, c node.Config) node.Config {
	t.Helper()
	var err error
	if c.LentFile, err = lent.Encode(c.Model, ""); err != nil {
		t.Fatal(err)
	}
	return c
}

func runAll(t *simulation.T, root string, configs ...node.Config) (nodes []*running) {
	t.Helper()
	for i, c := range configs {
		nodes = append(nodes, run(t, root, c, nodes[:min(i, 1)]...))
	}
	return nodes
}

func saysWorth(t testing.TB, n *running, want string) {
	t.Helper()
	eventually(t, want, func() string {
		if text := n.EnsembleGain().Text; !strings.Contains(text, want) {
			return text
		}
		return want
	})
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

// noisy has many columns, so that it takes many rows to learn from it.
func noisy(rows int, seed uint64) string {
	random, csv := rand.New(rand.NewPCG(seed, 1)), strings.Builder{}
	csv.WriteString("a,b,c,d,e,f,g,h,i,j,k,l,m,n,o,p,q,r,s,t,sum\n")
	for range rows {
		sum := 0.0
		for range 20 {
			x := random.Float64()
			sum += x
			fmt.Fprintf(&csv, "%.3f,", x)
		}
		fmt.Fprintf(&csv, "%.3f\n", sum)
	}
	return csv.String()
}

// fewRows is a model that answers few rows, so that it is not asked about means.
type fewRows struct{ ml.Model }

func (m fewRows) Card() ml.Card {
	card := m.Model.Card()
	card.MaxRows = 10
	return card
}

func TestWorthExplainsEnsembleVersusOwnModel(t *testing.T) {
	t.Parallel()
	berries := func(name, small, large string) node.Config {
		csv := "size,kind\n"
		for i := range 60 {
			csv += fmt.Sprintf("%d.%d,%s\n%d.5,%s\n", i%9, name[0], small, 12+i%9, large)
		}
		return owner(t, name, csv)
	}
	bare, silent := town(t, "ana", 1), town(t, "ana", 1)
	bare.Table, silent.Groups = nil, nil
	untestable := town(t, "al", 1)
	untestable.Table, untestable.Model = nil, fewRows{untestable.Model}
	for want, configs := range map[string][]node.Config{
		"AUC 1.000 for your model, 1.000 for the ensemble. It is not clear yet": {berries("ana", "good", "bad"), lending(t, berries("bo", "good", "bad"))},
		"seem to mean something else":                                           {berries("ana", "bad", "good"), berries("bo", "good", "bad")},
		"caucus set --send-rows":                                                {town(t, "ana", 1), town(t, "bo", 1)},
		"only one class":                                                        {berries("ana", "good", "good"), berries("bo", "bad", "bad")},
		"for the ensemble. The ensemble beats":                                  {owner(t, "ana", noisy(25, 1)), lending(t, owner(t, "bo", noisy(2000, 2)))},
		"scored only on centroids":                                              {berries("ana", "good", "bad"), berries("bo", "good", "bad")},
		"It needs a training table":                                             {bare, town(t, "bo", 4)},
		"get no centroids":                                                      {silent, town(t, "bo", 4)},
		"at least 20 labelled rows":                                             {owner(t, "ana", houseTable(houses(9, 1), 1)), town(t, "bo", 4)},
		"were trained on them":                                                  {town(t, "ana", 1), untestable},
	} {
		simulation.RunCase(t, want, func(t *simulation.T) { saysWorth(t, runAll(t, t.TempDir(), configs...)[0], want) })
	}
}

func TestWorseIsSaidOfTheEnsembleThatPredicts(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := town(t, "ana", 1)
		ana.For = api.ForAnyone
		n := runAll(t, t.TempDir(), ana, lending(t, town(t, "bo", 4)))[0]
		saysWorth(t, n, "for the ensemble. The ensemble is worse than your model.")
	})
}

func TestTeamComparisonUsesLabelsAndSurvivesRestart(t *testing.T) {
	simulation.Run(t, testTeamComparisonUsesLabelsAndSurvivesRestart)
}

func testTeamComparisonUsesLabelsAndSurvivesRestart(t *simulation.T) {
	root, ana := t.TempDir(), town(t, "ana", 1)
	nodes := runAll(t, root, ana, town(t, "bo", 4))
	if _, err := clientOf(nodes[0]).AddTable(t.Context(), api.TestTable{CSV: houseTable(houses(30, 3), 1)}); err != nil {
		t.Fatal(err)
	}
	eventually(t, "30", func() string { return fmt.Sprint(nodes[0].EnsembleGain().Rows) })
	nodes[0].Close()
	nodes[1].Close()
	saysWorth(t, run(t, root, ana), "of your own rows: RMSE")
}

// unmeasured is a model whose error is unknown, as that of a server is.
type unmeasured struct{ ml.Model }

func (m unmeasured) Card() ml.Card {
	card := m.Model.Card()
	card.Kind = "flask"
	card.Tested = 0
	card.Number = &ml.NumberCard{Min: card.Number.Min, Max: card.Number.Max}
	return card
}

func TestAnAppHasNoIntervalUntilRowsAreLabelled(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := town(t, "ana", 1)
		ana.Model = unmeasured{town(t, "ana", 2).Model}
		n := run(t, t.TempDir(), ana)
		settledWeights(t, n)
		confidence := func(query string) string {
			c := reply(t, n, query)
			return fmt.Sprint(len(c.Interval), c.Clear, strings.Contains(fmt.Sprint(c.Notes), "That needs 20 labelled rows"))
		}
		const house = "area=80&year=1970"
		if got := confidence(house); got != "0 false true" {
			t.Errorf("ends of the interval, clear, and advice: %s", got)
		}
		if _, err := clientOf(n).AddTable(t.Context(), api.TestTable{CSV: houseTable(houses(30, 3), 1)}); err != nil {
			t.Fatal(err)
		}
		for _, query := range []string{house, house + "&for=anyone"} {
			eventually(t, "2 true false", func() string { return confidence(query) })
		}
		if c := reply(t, n, house); c.Interval[0] > 0.55**c.Prediction {
			t.Errorf("the model doubles every price, but the interval for %v is %v", *c.Prediction, c.Interval)
		}
	})
}

// The errors of dear houses are larger, and so are their intervals.
func TestIntervalCoverageHoldsForLowAndHighTargets(t *testing.T) {
	simulation.Run(t, testIntervalCoverageHoldsForLowAndHighTargets)
}

func testIntervalCoverageHoldsForLowAndHighTargets(t *simulation.T) {
	random := rand.New(rand.NewPCG(1, 1))
	price := func(area int) float64 { return 1000 * float64(area) * (1 + 0.15*random.NormFloat64()) }
	csv := "area,price\n"
	for i := range 600 {
		csv += fmt.Sprintf("%d,%.0f\n", 40+i%200, price(40+i%200))
	}
	n := runAll(t, t.TempDir(), owner(t, "ana", csv), town(t, "bo", 4))[0]
	for _, area := range []int{80, 220} {
		batch, err := strangerOf(n).Batch(t.Context(), []api.Features{{List: ml.Row{ml.Number(float64(area))}}}, api.Options{Timeout: "1m"})
		if err != nil {
			t.Fatal(err)
		}
		inside, interval := 0, batch.Results[0].Interval
		for range 1000 {
			if x := price(area); x >= interval[0] && x <= interval[1] {
				inside++
			}
		}
		if inside < 830 || inside > 960 {
			t.Errorf("area %d: %d of 1000 are inside %v", area, inside, interval)
		}
	}
}

// A member that notes all that it is sent gets nothing from measuring but what the card has told it.
func TestValidationSendsOnlyCentroids(t *testing.T) {
	simulation.Run(t, testValidationSendsOnlyCentroids)
}

func testValidationSendsOnlyCentroids(t *simulation.T) {
	root, bo := t.TempDir(), town(t, "bo", 4)
	n := run(t, root, town(t, "ana", 1))
	spy, heard := spyOn(t, root, n, bo, team.Card{Groups: bo.Groups})
	reliesOnItself(t, n)
	told := spy.Refresh().Members[1]
	for g := range told.Groups.Rows {
		if got, want := <-heard, fmt.Sprint(told.Groups.MeanRow(told.Columns, g)); got != want {
			t.Errorf("it was sent %s, and the card says %s", got, want)
		}
	}
	if len(heard) > 0 || len(spy.Cluster.Records().Records()) > 0 || told.Credit != nil || told.LabelsDigest.Rows > 0 || get(n, "/rounds", password(n)) != "[]\n" {
		t.Errorf("it was sent %d more things, and the card %+v", len(heard), told.Card)
	}
}

// spyOn joins a node with a member that notes all that it is sent.
func spyOn(t *simulation.T, root string, n *running, bo node.Config, card team.Card) (*team.Team, chan string) {
	folder, err := state.OpenFolder(root, bo.Name)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { folder.Close() })
	log, nowhere := slog.New(slog.DiscardHandler), func() string { return "" }
	c, err := cluster.New(cluster.Config{Machine: t.Local.Machine, Folder: folder, Local: nowhere, Public: nowhere, Log: log})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { c.Close() })
	heard := make(chan string, 1000)
	spy := team.New(c, folder, log, noting{bo.Model, heard}, card)
	t.Cleanup(func() { spy.Close() })
	for _, topic := range []string{"labels", "copy", "held-out"} { // all others that carry something
		c.Handle(cluster.Topic{Name: topic}, func(_ context.Context, _ identity.ID, body []byte) ([]byte, error) {
			heard <- topic + string(body)
			return nil, nil
		})
	}
	link, _ := identity.ParseLink(n.JoinLink())
	if err := cmp.Or(c.Start(t.Context()), c.Join(t.Context(), link)); err != nil {
		t.Fatal(err)
	}
	spy.AwaitCards(t.Context())
	return spy, heard
}

type noting struct {
	ml.Model
	heard chan<- string
}

func (m noting) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	for _, row := range rows {
		m.heard <- fmt.Sprint(row)
	}
	return m.Model.Predict(ctx, rows)
}

func TestTeamComparisonSurvivesTeammateOutage(t *testing.T) {
	simulation.Run(t, testTeamComparisonSurvivesTeammateOutage)
}

func testTeamComparisonSurvivesTeammateOutage(t *simulation.T) {
	root, bo := t.TempDir(), town(t, "bo", 4)
	nodes := runAll(t, root, town(t, "ana", 1), bo)
	reliesOnItself(t, nodes[0])
	nodes[1].Close()
	bo.Model = down{bo.Model}
	run(t, root, bo, nodes[0])
	reliesOnItself(t, nodes[0])
}

type down struct{ ml.Model }

func (down) Predict(context.Context, []ml.Row) ([]ml.Prediction, error) {
	return nil, errors.New("the server is down")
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
