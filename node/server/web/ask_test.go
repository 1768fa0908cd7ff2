//go:build full

package web_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/modeltest"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
)

func ownerOf(n *node.Node) *api.Client {
	password := nodetest.Password(n)
	return api.NewClient(n.URL(), password)
}

func TestHiddenFeaturesAreUnknown(t *testing.T) {
	csv := "f0,f1,f2,f3,f4,f5,f6,f7,f8,f9,f10,f11,f12,kind\n"
	for row := range 90 {
		for column := range 13 {
			csv += fmt.Sprintf("%d.5,", row%3*10+row*(column+1)%7)
		}
		csv += fmt.Sprintf("kind-%d\n", row%3)
	}
	nodes := startNodes(t, tableOf(t, csv), 1)
	p := open(t, nodes[0].WebUILink())
	p.ready()
	p.holds(`document.querySelectorAll("#fields input").length === 8 && !document.querySelector("#truth button")`) // the example is made up
	p.look("hidden-features")
	expectKnown := func(button string, want int) {
		t.Helper()
		p.click(button)
		p.idle()
		rounds, err := ownerOf(nodes[0]).Rounds(t.Context())
		if err != nil || len(rounds) == 0 || len(rounds[0].Row) != want {
			t.Fatalf("after %s, want a row with %d values: %+v, %v", button, want, rounds, err)
		}
	}
	for _, button := range []string{"#ask", "#random", "#typical"} {
		expectKnown(button, 8)
	}
	p.click("#all-fields")
	expectKnown("#ask", 8)
	expectKnown("#typical", 13)
	p.clean()
}

func TestLowConfidenceIsVisibleBesideAWarning(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	n := startNode(t, node.Config{Model: unsure()}, nil)
	startNode(t, node.Config{Model: unsure()}, []*node.Node{n})
	p := open(t, n.WebUILink())
	p.see("#node", "Team of 2")
	// The node's reply gets the notes of two muted members.
	p.eval(`((real) => { window.fetch = async (path, how) => path !== "/consensus" ? real(path, how) :
		new Response((await (await real(path, how)).text()).replace('"clear":', '"notes":["bo is muted","cy is muted"],"clear":')); })(fetch)`)
	p.click("#ask")
	p.see("#answer .banner", "bo is muted")
	p.see("#answer .banner", "Low confidence: the probability is only 53")
	p.see("#more", "cy is muted")
}

func TestTypedNumbersAreReadOrQueried(t *testing.T) {
	csv := "rate,amount,ok\n"
	for i := range 120 {
		csv += fmt.Sprintf("%d%%,$%d,%t\n", 1+i%20, 200+i*37%3000, i%20 < 10)
	}
	c := member(t, tableOf(t, csv), 0)
	model := &spy{Model: c.Model}
	c.Model = model
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	p := open(t, startNode(t, c, nil).WebUILink())
	p.ready()
	columns := model.Card().Columns
	expectRead := func(rate, amount float64) {
		t.Helper()
		p.predict()
		model.mu.Lock()
		defer model.mu.Unlock()
		isRead := func(row ml.Row) bool {
			x, _ := columns[0].Read(row[0])
			y, _ := columns[1].Read(row[1])
			return x == rate && y == amount
		}
		if !slices.ContainsFunc(model.rows, isRead) {
			t.Errorf("the model has not got %v%% and $%v", rate, amount)
		}
	}
	for _, c := range []struct {
		rate, amount string
		wantRate     float64
		wantAmount   float64
	}{
		{"6.07%", "$1251", 6.07, 1251},
		{"8,53", "1.250,5 €", 8.53, 1250.5},
		{"0,125", "1,252.25", 0.125, 1252.25},
		{"1.253", " 1.2541e3", 1.253, 1254.1},
	} {
		p.enter("#value-0", c.rate)
		p.enter("#value-1", c.amount)
		expectRead(c.wantRate, c.wantAmount)
		p.wait(`document.querySelector("#map-say .marker")`)
	}

	p.enter("#value-1", "$2,507")
	p.click("#ask")
	p.wait(texts("#value-1-problem button") + ` === "$2.507,$2507"`)
	p.look("ambiguous-number")
	p.expectAccessible("an ambiguous number")
	p.click("#value-1-problem button")
	expectRead(1.253, 2507)

	p.enter("#value-0", "big")
	p.click("#ask")
	p.see("#value-0-problem", "not a number")
	p.wait(hasFocus("#value-0"))
	p.clean()
}

func TestOneRoundHasTrueMarks(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.WebUILink())
	p.ready()
	p.predict()
	before, _ := ownerOf(n).Rounds(t.Context())
	p.click("#why summary")
	p.see("#reasons", "Mostly because")
	if after, err := ownerOf(n).Rounds(t.Context()); err != nil || len(after) != len(before) {
		t.Errorf("the explanation makes %d rounds of %d: %v", len(after), len(before), err)
	}

	marked := texts(`#rounds [aria-pressed="true"]`)
	p.click("#truth button:last-child")
	p.wait(marked + ` === "virginica"`)
	p.click("#to-recent")
	p.do(chromedp.Reload())
	p.wait(marked + ` === "virginica"`)
	p.look("recent")
	p.click("#rounds .picker button")
	p.wait(marked + ` === "setosa"`)
	if _, err := ownerOf(n).UndoLabels(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.wait(marked + ` === "virginica"`)
	if _, err := ownerOf(n).ClearLabels(t.Context()); err != nil {
		t.Fatal(err)
	}
	p.wait(marked + ` === ""`)
	p.clean()
}

// comparer returns a model that predicts whether its feature "a" is the larger one.
func comparer(names ...string) ml.Model {
	card := ml.Card{Kind: "test", Target: "larger", Labels: []string{"a", "b"}, Rows: 100}
	for _, name := range names {
		card.Columns = append(card.Columns, ml.Column{Name: name, Max: 90, Typical: 50, Support: ml.MinRows})
	}
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		a, _ := row[slices.Index(names, "a")].Number()
		b, _ := row[slices.Index(names, "b")].Number()
		if b > a {
			return ml.Prediction{Label: 1}
		}
		return ml.Prediction{Label: 0}
	}))
}

func TestGuestFollowsSwappedColumns(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	first := startNode(t, node.Config{Name: "ana", Model: comparer("a", "b")}, nil)
	proxy := newCountingProxy(t, first)
	proxy.holdsStreams.Store(true)
	unaware, following := open(t, proxy.URL), open(t, first.URL())
	for _, p := range []*page{unaware, following} {
		p.ready()
		p.enter("#value-0", "80")
	}
	first.Close()
	startNode(t, node.Config{Name: "ana", Model: comparer("b", "a"), Listen: strings.TrimPrefix(first.URL(), "http://")}, nil)

	following.wait(`document.querySelector('[for="value-1"]').textContent === "a" && document.getElementById("value-1").value === "80"`)
	for _, p := range []*page{following, unaware} {
		p.predict()
		p.see(".asked", "a\u00a080")
		p.see("#decided", "larger: a")
	}
	unaware.holds(`document.querySelector('[for="value-0"]').textContent === "a"`)
	unaware.eval(`((map, box = map.getBoundingClientRect()) => map.dispatchEvent(new MouseEvent("mousemove", {clientX: box.right, clientY: box.bottom})))(document.getElementById("map-say"))`)
	unaware.wait(`((tip) => tip.startsWith("larger: " + tip.match(/([ab]) 90/)[1]))(document.querySelector(".tip").textContent)`)
}

// optimist returns a model that never predicts "ill". If it wavers, the probability of that grows with the age.
func optimist(wavers bool) ml.Model {
	card := ml.Card{Kind: "test", Target: "state", Labels: []string{"ill", "well"}, Rows: 100, Columns: []ml.Column{
		{Name: "age", Max: 100, Typical: 50, Support: ml.MinRows},
		{Name: "pulse", Max: 100, Typical: 50, Support: ml.MinRows},
	}}
	return modeltest.Fake(card, modeltest.PerRow(func(row ml.Row) ml.Prediction {
		ill := 0.1
		if wavers {
			age, _ := row[0].Number()
			ill += age / 300
		}
		return ml.Prediction{Label: 1, Probabilities: []float64{ill, 1 - ill}}
	}))
}

func TestFlatMapShowsTheProbabilityOrNothing(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	p := open(t, startNode(t, node.Config{Model: optimist(true)}, nil).URL())
	p.see("#map-area figcaption", "Probability of well")
	p.wait(`document.querySelectorAll("#map-say .shade").length === 8`)
	p.look("probability-map")
	p = open(t, startNode(t, node.Config{Model: optimist(false)}, nil).URL())
	p.see("#map-area", "The prediction hardly changes with")
	p.holds(`!document.querySelector(".plot")`)
	p.look("flat-map")
	p.clean()
}

func TestEachTabHasAURL(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.WebUILink())
	expect := func(tab, fragment string) {
		t.Helper()
		p.wait(fmt.Sprintf(`document.getElementById("%s-tab").checkVisibility() && location.hash === %q`, tab, fragment))
	}
	p.click("#to-file")
	p.click("#to-setup")
	p.do(chromedp.Reload())
	expect("setup", "#/my-node")
	p.eval("history.back()")
	expect("file", "#/batch")
	p.eval("history.back()")
	expect("ask", "")
	p.eval("history.forward()")
	expect("file", "#/batch")
	p.clean()

	p = open(t, n.URL()+"/#/team") // a guest has no such tab
	expect("ask", "#/team")
}

func TestGuestSeesThatTheNodeIsGone(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := openWithQuickTimers(t, n, newCountingProxy(t, n))
	p.ready()
	n.Close()
	p.see("#trouble", "no connection")
}
