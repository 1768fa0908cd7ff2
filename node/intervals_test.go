package node_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/tests/simulation"
)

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
		must.NoError(t, err)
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

func TestIntervalCoversTrendAtFutureDates(t *testing.T) {
	simulation.Run(t, testIntervalCoversTrendAtFutureDates)
}

func testIntervalCoversTrendAtFutureDates(t *simulation.T) {
	week := func(i int) string { return time.Date(2022, 1, 3+7*i, 0, 0, 0, 0, time.UTC).Format(time.DateOnly) }
	file := "week,sales\n"
	for i := range 70 {
		file += fmt.Sprintf("%s,%d.5\n", week(i), 100+2*i+i*i%3)
	}
	table, err := dataset.Read(strings.NewReader(file), dataset.Options{})
	must.NoError(t, err)
	model, err := train.New(t.Context(), table, train.Options{Kind: train.Auto})
	must.NoError(t, err)
	n := run(t, t.TempDir(), node.Config{Name: "ana", Model: model, Table: table})
	if m := n.Members(t.Context()).Members[0]; m.Later == nil || m.Later.Error < 2*m.Error {
		t.Errorf("it is off by %v, and for later dates: %+v", m.Error, m.Later)
	}
	// Within the training period, the interval is that of an unseen fifth, over which the sales rise by 28.
	for i, widest := range map[int]float64{30: 2 * 28, 80: 100, 95: 200} {
		row := api.Features{List: ml.Row{ml.Text(week(i))}}
		c, err := clientOf(n).Consensus(t.Context(), row, api.Options{})
		must.NoError(t, err)
		if sales, ends := float64(101+2*i), c.Interval; sales < ends[0] || sales > ends[1] || ends[1]-ends[0] > widest {
			t.Errorf("week %d has about %v, and the interval is %v", i, sales, ends)
		}
	}
}
