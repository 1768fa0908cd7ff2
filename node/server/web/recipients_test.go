//go:build full

package web_test

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node"
)

// A spy is a teammate's model that keeps every value that it gets.
type spy struct {
	ml.Model
	mu   sync.Mutex
	rows []ml.Row
}

func (s *spy) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	s.mu.Lock()
	s.rows = append(s.rows, ml.CloneRows(rows)...)
	s.mu.Unlock()
	return s.Model.Predict(ctx, rows)
}

// rowsWith returns the rows that have a value.
func (s *spy) rowsWith(value string) (rows []ml.Row) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, row := range s.rows {
		if slices.ContainsFunc(row, func(v ml.Value) bool { return v.String() == value }) {
			rows = append(rows, row)
		}
	}
	return rows
}

func (s *spy) expectNone(t *testing.T, value, after string) {
	t.Helper()
	if rows := s.rowsWith(value); len(rows) > 0 {
		t.Errorf("after %s, the teammate has got %d rows with %s", after, len(rows), value)
	}
}

func addSpy(t *testing.T, name string, table *dataset.Dataset, team []*node.Node) *spy {
	t.Helper()
	c := member(t, table, 1)
	s := &spy{Model: c.Model}
	c.Name = name
	c.Model = s
	startNode(t, c, team)
	return s
}

// planted is a sepal width that no card, example or map has.
const planted = "3.14159"

// idle waits until the page has ended all requests that a step may have begun.
func (p *page) idle() {
	p.t.Helper()
	p.eval(`(window.isLater = false, setTimeout(() => { window.isLater = true; }, 50))`)
	p.wait(`isLater && !document.querySelector('[aria-busy="true"]') && !document.getElementById("reasons").textContent.includes("Predicting")`)
}

func TestPrivateRowStaysAfterUnticking(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 1)
	bo := addSpy(t, "bo", dataset.Iris(), nodes)
	p := open(t, nodes[0].WebUILink())
	t.Cleanup(func() { p.eval(`localStorage.removeItem("here")`) })
	p.see("#recipients", "This node sends your input to bo.")
	p.click("#here")
	p.see("#recipients", "Your input stays on this node.")
	p.enter("#value-1", planted)
	p.predict()
	p.ready()

	p.click("#here")
	p.see("#outdated", "“Predict locally” has changed")
	p.look("outdated-prediction")
	p.click("#why summary")
	p.see("#reasons", "Press Predict")
	p.click("#map-say")
	p.pick("#map-x", "sepal_length") // a user cannot even do this
	p.pick("#for", "anyone")
	p.idle()
	p.click("#to-team")
	p.press("#network-predict", kb.Enter)
	p.see("#network-said", "predict")
	bo.expectNone(t, planted, "unticking")

	p.click("#to-ask")
	p.predict()
	if len(bo.rowsWith(planted)) == 0 {
		t.Error("a press does not send the row")
	}
	p.clean()
}

func TestTypedRowDoesNotReachALaterMember(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 2)
	p := open(t, nodes[0].WebUILink())
	p.enter("#value-1", planted)
	p.predict()
	cy := addSpy(t, "cy", dataset.Iris(), nodes)
	p.see("#recipients", "cy")
	p.see("#outdated", "changed")
	p.click("#why summary")
	p.click("#to-team")
	p.press("#network-predict", kb.Enter)
	p.see("#network-said", "predict")
	p.click("#to-ask")
	p.click("#random")
	p.idle()
	cy.expectNone(t, planted, "its join")
	p.clean()
}

// The page has said that the row stays, so a member that it does not know yet must not get it.
func TestPressSendsNothingIfThePageNamesNoRecipient(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 1)
	proxy := newCountingProxy(t, nodes[0])
	proxy.holdsStreams.Store(true)
	p := open(t, proxy.URL)
	p.ready()
	bo := addSpy(t, "bo", dataset.Iris(), nodes)
	open(t, nodes[0].URL()).see("#recipients", "bo")
	p.see("#recipients", "Your input stays on this node.")
	p.enter("#value-1", planted)
	p.typeInto("#ask", "\r")
	p.see("#answer", "bo was not queried")
	bo.expectNone(t, planted, "a press on an old page")
}

func TestDroppedTableWaitsForAPressOnEveryTab(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 1)
	bo := addSpy(t, "bo", dataset.Iris(), nodes)
	p := open(t, nodes[0].WebUILink())
	p.see("#node", "Team of 2")
	table := "sepal_length,sepal_width,petal_length,petal_width,species\n" + strings.Repeat("5,"+planted+",1.4,0.2,setosa\n", 3)
	for _, tab := range allTabs {
		path := write(t, fmt.Sprintf("%s/from-%s.csv", t.TempDir(), tab), table)
		p.click("#to-" + tab)
		p.dropPath(path)
		place := map[bool]string{false: "file", true: "test"}[tab == "test"]
		p.see("#"+place+"-chosen", "from-"+tab+".csv")
		p.wait(fmt.Sprintf(`document.getElementById("%s-recipients").checkVisibility()`, place))
		p.see("#"+place+"-recipients", "to bo.")
	}
	p.look("dropped")
	p.holds(`!performance.getEntriesByType("resource").some(({name}) => name.includes("from-"))`)
	bo.expectNone(t, planted, "the drops")

	p.click("#file-predict")
	p.see("#scored .headline", "3 rows")
	if got := len(bo.rowsWith(planted)); got != 3 {
		t.Errorf("the press has sent %d rows, want 3", got)
	}
	p.clean()
}

func TestResultsOfFilesAreOutdatedByAnotherModel(t *testing.T) {
	ana := newPerson(t)
	const table = "sepal_length,sepal_width,petal_length,petal_width,species\n5,3.1,1.45,0.21,setosa\n6,3,4.41,1.32,versicolor\n"
	ana.click("#to-file")
	ana.predictFile(table)
	ana.see("#scored .headline", "2 rows")
	ana.evaluateFile(table)
	ana.see("#tested", "2 rows")
	ana.holds(`!document.querySelector("#file-outdated, #test-outdated")`)
	ana.click("#to-privacy")
	ana.click("#switch-members-only input") // this restarts the node with the same model
	ana.see("#switch-members-only-outcome", "Equivalent command")
	ana.click("#to-setup")
	ana.wait(`!document.querySelector("#file-outdated, #test-outdated")`)
	ana.pick("#kind", "tree")
	ana.click("#train")
	ana.see("#test-outdated", "the models or weights have changed")
	ana.see("#file-outdated", "the models or weights have changed")
	ana.see("#tested", "2 rows")
}

func TestLoneNodeSaysThatLaterMembersGetALabelledRow(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.predict()
	p.see("#truth", "Present and later members get the features")
	p.see("#recent-tab", "Present and later members get the features")
}

func TestOpenPagesFollowChangesFromAnotherWindow(t *testing.T) {
	ana := newPerson(t)
	guest := openInFront(t, "http://localhost:"+ana.port)
	change := func(settings string) {
		t.Helper()
		ana.eval(`void import("./store/api.js").then(({ patch }) => patch("/settings", ` + settings + `))`) // as another window would
	}
	ana.dropOn("#welcome", write(t, t.TempDir()+"/ship.csv", passengers()))
	ana.wait(hasFocus("#preview-title"))
	change(`{data: "ship.csv", label: "Survived", drop: ["Name"]}`)
	ana.see("#preview-rows th.dropped", "Name")
	guest.see("#fields", "Age")
	guest.see("#decided", "Survived")

	change(`{"members-only": true}`)
	guest.see("#login[open]", "serves nobody")
	change(`{"members-only": false}`)
	guest.wait(`!document.getElementById("login").open && document.getElementById("ask").checkVisibility()`)
}
