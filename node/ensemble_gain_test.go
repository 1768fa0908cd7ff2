package node_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

func saysWorth(t testing.TB, n *running, want string) {
	t.Helper()
	eventually(t, want, func() string {
		if text := n.EnsembleGain().Text; !strings.Contains(text, want) {
			return text
		}
		return want
	})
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

func TestTeamComparisonSurvivesTeammateOutage(t *testing.T) {
	simulation.Run(t, testTeamComparisonSurvivesTeammateOutage)
}

func testTeamComparisonSurvivesTeammateOutage(t *simulation.T) {
	root, bo := t.TempDir(), town(t, "bo", 4)
	nodes := runAll(t, root, town(t, "ana", 1), bo)
	reliesOnItself(t, nodes[0])
	nodes[1].Close()
	bo.Model = modeltest.Before(bo.Model, func(context.Context, []ml.Row) error {
		return errors.New("the server is down")
	})
	run(t, root, bo, nodes[0])
	reliesOnItself(t, nodes[0])
}
