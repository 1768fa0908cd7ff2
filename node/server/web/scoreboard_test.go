//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/privacy"
)

func TestScoreboardOfThirteenFitsProjectorAndPhone(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	table := dataset.Iris()
	student := func(i int, others []*node.Node) *node.Node {
		model, err := train.New(t.Context(), table, train.Options{Kind: "knn", Params: map[string]float64{"n_neighbors": float64(1 + 8*i)}})
		must.NoError(t, err)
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
	p.wait(`document.querySelectorAll("#scoreboard .dots > line").length === 14`) // 13 members and the joint answer
	p.see("#scoreboard tbody tr:last-child", "always setosa")
	p.wait(onScreen("#scoreboard"))
	p.wait(spread("#scoreboard .dots > line") + " > 250") // the axis is that of the intervals, and does not begin at 0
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

// spread is JavaScript: how many pixels some elements span from left to right.
func spread(elements string) string {
	return fmt.Sprintf(`((boxes) => Math.max(...boxes.map(({right}) => right)) - Math.min(...boxes.map(({left}) => left)))(
		Array.from(document.querySelectorAll(%q), (element) => element.getBoundingClientRect()))`, elements)
}

func TestScoresOpenWithVerdictAndBestMemberInTheDecidingMetric(t *testing.T) {
	for metric, isNumber := range map[string]bool{"AUC": false, "RMSE": true} {
		t.Run(metric, func(t *testing.T) {
			nodes := startSites(t, isNumber, site{"ana", 60, privacy.Switches{SendsRows: true}}, site{name: "bo", rows: 600})
			p := open(t, nodes[0].WebUILink())
			p.visit("test")
			p.see("#worth", "Yes.")
			p.see("#best", "Best member: bo"+metric)
			p.see("#best", "a clear lead")
			p.see("#scoreboard th:nth-child(3)", metric)
			p.wait(fmt.Sprintf(`(([, bo, ana]) => bo.x > ana.x)(Array.from(document.querySelectorAll("#scoreboard .score"), (dot) => dot.getBoundingClientRect())) === %t`, !isNumber))
			p.holds(`Array.from(document.querySelectorAll("#scoreboard .scores:not(.gains) .dots > line"), (line) => [line, line.nextSibling.cx.baseVal.value])
				.filter(([{x1, x2}, dot]) => x1.baseVal.value < dot && dot < x2.baseVal.value).length === 3`)
			p.look("scores-by-" + metric)
			p.clean()
		})
	}
}

func TestNobodyIsBestInATieOrAtChanceLevel(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	noise := "x,kind\n"
	for range 200 {
		noise += fmt.Sprintf("%.4f,%c\n", random.Float64(), 'a'+rune(random.IntN(2)))
	}
	for want, table := range map[string]*dataset.Dataset{"A tie.": dataset.Iris(), "No model clearly beats the baseline": tableOf(t, noise)} {
		t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
		var nodes []*node.Node
		for _, name := range []string{"ana", "bo"} {
			model := trained(t, table, "knn")
			nodes = append(nodes, startNode(t, node.Config{Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}, nodes))
		}
		p := open(t, nodes[0].WebUILink())
		p.click("#to-test")
		p.see("#best", want)
	}
}

func TestScoresCountDownTheLabelledRowsThatAVerdictNeeds(t *testing.T) {
	p := open(t, startSites(t, false, site{name: "ana", rows: 60}, site{name: "bo", rows: 400})[0].WebUILink())
	label := func(lines []string) {
		rows, _ := json.Marshal(map[string]string{"csv": "dose,age,outcome\n" + strings.Join(lines, "\n")})
		p.eval(fmt.Sprintf(`void import("./store/api.js").then(({ call }) => call("/labels/table", %s))`, rows))
	}
	lines := strings.Split(siteRows(20, false), "\n")[1:]
	p.visit("test")
	p.see("#labels-needed", "20 more rows")
	p.look("labels-needed")
	label(lines[:19])
	p.see("#labels-needed", "1 more row for")
	p.see("#worth", "only on centroids")
	label(lines[19:])
	p.see("#worth", "On 20 of your own rows")
	p.see("#scoreboard tbody", "bo")
	p.wait(`!document.getElementById("labels-needed")`)
	p.wait(`document.querySelector("#worth .verdict").textContent === "Not clear." === document.getElementById("action").textContent.includes("send them")`)
	p.clean()
}

func TestResultOfAFileIsExportedWithoutSendingItAgain(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 1)
	bo := addSpy(t, "bo", dataset.Iris(), nodes)
	p := open(t, nodes[0].WebUILink())
	p.see("#node", "Team of 2")
	p.evaluateFile("sepal_length,sepal_width,petal_length,petal_width,species\n" +
		strings.Repeat("5,"+planted+",1.4,0.2,setosa\n6,"+planted+",4.4,1.3,versicolor\n", 7))
	p.see("#tested", "14 rows")
	p.look("file-result")
	sent := len(bo.rowsWith(planted))
	report := p.download("#save-tested", "file-report.html")
	if !strings.Contains(report, "the 14 rows of your file") || !strings.Contains(report, "<th>bo") || strings.Contains(report, planted) {
		t.Errorf("the report is %s", report)
	}
	if got := len(bo.rowsWith(planted)); got != sent {
		t.Errorf("the export has sent %d more rows", got-sent)
	}
	p.clean()
}
