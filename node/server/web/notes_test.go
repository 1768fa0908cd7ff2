//go:build full

package web_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/ml/dataset"
)

func TestExampleFollowsAJoin(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 2)
	p := open(t, nodes[0].WebUILink())
	p.see("#answer", "All 2 predict")
	startNode(t, member(t, dataset.Iris(), 2), nodes)
	p.see("#answer", "All 3 predict")
	p.clean()
}

// wideTable has 30 features. The last 20 each tell a little about the target, and the very last one tells most.
func wideTable(t *testing.T) *dataset.Dataset {
	random := rand.New(rand.NewPCG(1, 2))
	var csv strings.Builder
	for j := range 30 {
		fmt.Fprintf(&csv, "f%d,", j)
	}
	csv.WriteString("label\n")
	for i := range 400 {
		isIll := i%4 == 0
		for j := range 30 {
			x := random.NormFloat64()
			if isIll && j >= 10 {
				x += 1.5 + float64(j/29)
			}
			fmt.Fprintf(&csv, "%.2f,", x)
		}
		fmt.Fprintln(&csv, isIll)
	}
	return tableOf(t, csv.String())
}

func TestAskShowsWhatMattersOfThirtyFeatures(t *testing.T) {
	p := open(t, startNodes(t, wideTable(t), 1)[0].WebUILink())
	p.wait(`document.getElementById("value-29").offsetParent && !document.getElementById("value-0")`)
	p.wait(`document.querySelectorAll("#map-say .region").length === 2`)
	p.clean()
}

func TestBatchFoldsHintsAway(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.wait(`document.getElementById("decided")`)
	p.predictFile("sepal_length,sepal_width,petal_length,petal_width,plot\n5.1,3.5,1.4,0.2,north\n")
	p.see("#scored", "Hints (1)")
	p.holds(`document.querySelector("#scored .hints:not([open])").textContent.includes("no model receives these columns: plot")`)
	p.holds(`!document.querySelector("#scored .banner")`)
	p.clean()
}
