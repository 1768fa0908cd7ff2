//go:build full

package web_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
)

// houses is a table with prices, made up.
func houses(t *testing.T) *dataset.Dataset {
	t.Helper()
	random := rand.New(rand.NewPCG(1, 1))
	csv := "area,year,price\n"
	for range 200 {
		area, year := 50+random.IntN(200), 1920+random.IntN(100)
		csv += fmt.Sprintf("%d,%d,%d\n", area, year, 20_000+900*area+500*(year-1920)+random.IntN(20_000))
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return table
}

func TestRegressionWorkflowInWebUI(t *testing.T) {
	nodes := startNodes(t, houses(t), 3)
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 3`)
	p.see("#facts", ". Baseline (always the median): ")
	p.see("#members thead", "MAE")
	p.see("#facts", "Top features: area and year.")
	p.enter("#value-0", "100")
	p.enter("#value-1", "1960")
	p.predict()
	p.wait(`/^price: 1[345]\d,000$/.test(document.getElementById("decided")?.textContent)`)
	p.see("#answer", "90% prediction interval: 1")
	p.see("#answer .banner", "The models agree")
	p.wait(`document.querySelector(".big .shade-0")`)
	p.wait(`[...document.querySelectorAll(".big .name")].every((name) => { // it does not cover the axis
		const [plot, own] = [name.parentElement, name].map((element) => element.getBoundingClientRect());
		return own.left > plot.left - 1 && own.right < plot.right + 1;
	})`)
	p.eval(`document.getElementById("code").open = true`)
	p.see("#snippet p code", "prediction")
	p.explain()
	p.see("#reasons", "Mostly because area is 100")
	p.wait(`document.querySelector("#reasons tbody tr:nth-child(2) rect.lowers").width.baseVal.valueAsString === "50%"`)
	p.look("explanation")

	p.enter("#truth input", "140000")
	p.click("#truth button")
	p.see("#truth", "Saved: 140,000")
	p.see("#learning", "Labels given")

	p.predictFile("area,year\n100,1960\n60,2000\n")
	p.see("#scored .headline", "2 rows: the models agree on")
	p.wait(`(([value, low, high]) => low < value && value < high)([...document.querySelectorAll("#first-rows td")].slice(0, 2)
		.flatMap(({textContent}) => textContent.replaceAll(",", "").split(" to ")).map(Number))`)
	p.evaluateFile("area,year,price\n" + strings.Repeat("101,1961,140000\n61,2001,110000\n", 10))
	p.see("#tested tbody", "ensemble")
	p.clean()
}

// thermometer returns a model that always says the same. most is how far off it thinks that it is.
func thermometer(says, most float64) ml.Model {
	card := ml.Card{
		Kind: "test", Target: "temperature", Columns: []ml.Column{{Name: "hour", Max: 23, Typical: 12}},
		Number: &ml.NumberCard{Most: most, Min: -20, Max: 30},
	}
	return modeltest.Fake(card, modeltest.Always(ml.Prediction{Number: says}))
}

// thermometers are two nodes that say 1 and -1.
func thermometers(t *testing.T, most float64) *node.Node {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	n := startNode(t, node.Config{Model: thermometer(1, most)}, nil)
	startNode(t, node.Config{Model: thermometer(-1, most)}, []*node.Node{n})
	return n
}

// One degree is not much in a year, although it is much more than 0.
func TestUnmeasuredVotesNearZeroAreNotCalledFarApart(t *testing.T) {
	p := open(t, thermometers(t, 0).WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 2`)
	p.click("#ask")
	p.see("#answer .banner", "no prediction interval")
	p.see("#answer .banner", "its error has not been measured") // votes that are far apart would be named first
}

// What labelled rows say counts more than what the members think of themselves.
func TestRegressionAgreementUsesErrorOnLabelledRows(t *testing.T) {
	n := thermometers(t, 0.1)
	p := open(t, n.WebUILink())
	p.wait(`document.querySelectorAll("#members tbody tr").length === 2`)
	p.click("#ask")
	p.see("#answer .banner", "far apart")
	password := nodetest.Password(n)
	csv := "hour,temperature\n"
	for i := range 40 {
		csv += fmt.Sprintf("%d.%d,%d\n", i/2, i%2, i/2-10)
	}
	if _, err := api.NewClient(n.URL(), password).AddTable(t.Context(), api.TestTable{CSV: csv}); err != nil {
		t.Fatal(err)
	}
	p.see("#learning", "40 labelled rows")
	p.click("#ask")
	p.see("#answer .banner", "The models agree")
}
