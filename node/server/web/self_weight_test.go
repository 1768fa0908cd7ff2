//go:build full

package web_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/modeltest"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/lent"
)

// towns starts three nodes, and returns the first. The houses of the others cost five times as much.
func towns(t *testing.T, whose string, isLent bool) *node.Node {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var nodes []*node.Node
	for k, times := range []int{1, 5, 5} {
		csv := "area,price\n"
		for i := range 200 {
			csv += fmt.Sprintf("%d.%d,%d\n", 50+i, k+1, times*(1000*(50+i)+i*37%100*50))
		}
		table := tableOf(t, csv)
		model, err := train.New(t.Context(), table, train.Options{Kind: "linear"})
		must.NoError(t, err)
		c := node.Config{Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card()), For: whose}
		if isLent {
			if c.LentFile, err = lent.Encode(model, ""); err != nil {
				t.Fatal(err)
			}
		}
		nodes = append(nodes, startNode(t, c, nodes))
	}
	return nodes[0]
}

func TestForSelectorTogglesSelfWeight(t *testing.T) {
	p := open(t, towns(t, "", false).WebUILink())
	p.see("#test-tab .headline", "Does the team beat your model? Not clear.")
	p.see("#worth", "only on centroids")
	p.click("#ask")
	p.see("#answer .banner", "the ensemble predicts 7")
	p.wait(`!document.getElementById("for").parentElement.hidden`)
	p.see("#decided", "price: 15")
	p.pick("#for", api.ForAnyone)
	p.see("#outdated", "changed")
	p.click("#ask")
	p.see("#decided", "price: 7")

	p.predictFile("area\n100\n120\n")
	p.see("#scored", "something else in 2 rows")
	p.pick("#file-for", api.ForAnyone)
	p.see("#file-outdated", "changed")
	p.click("#file-predict")
	p.see("#scored .headline", "2 rows")
	p.wait(`!document.getElementById("scored").textContent.includes("something else")`)
	p.evaluateFile("area,price\n" + strings.Repeat("100,102000\n120,123000\n", 10))
	p.see("#tested tbody", "ensemble (for anyone)")
	p.clean()
}

func TestForAnyoneSettingIsDefaultAndCanBeOverridden(t *testing.T) {
	p := open(t, towns(t, api.ForAnyone, true).WebUILink())
	p.wait(`["for", "file-for", "test-for"].every((id) => document.getElementById(id).value === "anyone")`)
	p.see("#worth", "Does the team beat your model? No.")
	p.see("#worth", "of your own rows: RMSE ")
	p.pick("#for", api.ForMe)
	p.click("#ask")
	p.see("#decided", "price: 15")
	p.clean()
}

// Three members are 53 % sure, and it does not matter whose row it is.
func TestLowConfidencePredictionShowsWarning(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var nodes []*node.Node
	for range 3 {
		nodes = append(nodes, startNode(t, node.Config{Model: unsure()}, nodes))
	}
	p := open(t, nodes[0].WebUILink())
	p.click("#ask")
	p.see("#answer .summary", "All 3 predict well")
	p.see("#answer .banner.warn", "Low confidence: the probability is only 53")
	p.wait(`document.querySelectorAll("#answer .banner p").length === 1 && !document.querySelector(".banner.good")`)
	p.wait(`document.getElementById("for").parentElement.hidden`)
	p.clean()
}

func unsure() ml.Model {
	card := ml.Card{Labels: []string{"ill", "well"}, Columns: []ml.Column{{Name: "age", Min: 20, Max: 80, Typical: 50}}}
	return modeltest.Fake(card, modeltest.Always(ml.Prediction{Label: 1, Probabilities: []float64{0.48, 0.52}}))
}
