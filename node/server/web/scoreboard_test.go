//go:build full

package web_test

import (
	"fmt"
	"testing"

	"github.com/chromedp/chromedp"

	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
)

func TestScoreboardOfThirteenFitsProjectorAndPhone(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	table := dataset.Iris()
	student := func(i int, others []*node.Node) *node.Node {
		model, err := train.New(t.Context(), table, train.Options{Kind: "knn", Params: map[string]float64{"n_neighbors": float64(1 + 8*i)}})
		if err != nil {
			t.Fatal(err)
		}
		c := node.Config{Name: fmt.Sprint("student-", i), Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
		return startNode(t, c, others)
	}
	nodes := []*node.Node{student(0, nil)}
	p := open(t, nodes[0].WebUILink())
	p.do(chromedp.EmulateViewport(1280, 720))
	p.click("#to-test")
	p.see("#scoreboard", "Evaluated on your 150 rows")
	p.wait(`!/ensemble|together|team/i.test(document.getElementById("scoreboard").textContent)`)
	for i := range 12 {
		nodes = append(nodes, student(1+i, nodes))
	}
	p.wait(`document.querySelectorAll("#scoreboard tbody line").length === 14`) // 13 members and the joint answer
	p.see("#scoreboard tbody tr:last-child", "always setosa")
	p.wait(onScreen("#scoreboard"))
	p.wait(`[...document.querySelectorAll("#scoreboard rect")].every((bar) => bar.getBoundingClientRect().width > 100)`)
	p.wait(onScreen("#worth"))

	p.resize(390, 844)
	p.wait(`[...document.querySelectorAll("#scoreboard th:has(small .whole)")].filter((cell) => {
		const [name, model] = cell.querySelectorAll(".whole");
		model.textContent = "HistGradientBoostingClassifier";
		return name.clientWidth > 50 && name.scrollWidth <= name.clientWidth;
	}).length === 13`)
	p.wait(`(({scrollWidth, clientWidth}) => scrollWidth <= clientWidth)(document.querySelector(".scores"))`)
	p.clean()
}
