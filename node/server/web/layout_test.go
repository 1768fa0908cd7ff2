//go:build full

package web_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

// nothingScrollsInside is JavaScript: only the page itself scrolls up and down.
const nothingScrollsInside = `[...document.querySelectorAll("main *")].every((part) =>
	!/auto|scroll/.test(getComputedStyle(part).overflowY) || part.scrollHeight <= part.clientHeight + 1)`

func TestElevenVotesAndExplanationFitOnScreen(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 11)
	p := open(t, nodes[0].WebUILink())
	p.do(chromedp.EmulateViewport(1280, 720))
	p.wait(`document.querySelectorAll("#members tbody tr").length === 11`)
	must.Eventually(t, func() error { // on a busy machine, one of so many nodes may miss the vote's timeout
		p.predict()
		if votes := p.eval(`document.querySelectorAll("#votes .sure").length`); votes != "11" {
			return fmt.Errorf("the page shows %s votes, want 11", votes)
		}
		return nil
	})
	p.ready()
	for _, part := range []string{"#ask", "#votes tbody tr:last-child", "#why", "#map-area"} {
		p.wait(onScreen(part))
	}
	p.wait(nothingScrollsInside)

	for i := range 2 {
		startNode(t, contestant(t, fmt.Sprint("late-", i), 5), nodes)
	}
	p.wait(`document.querySelectorAll("#members tbody tr").length === 13`)
	p.predict()
	p.see("#votes button", "Show all 13 votes")
	p.ready()
	p.wait(onScreen("#why"))
	p.click("#votes button")
	p.wait(`document.querySelector("#votes tbody tr:last-child").checkVisibility() && ` + nothingScrollsInside)
}

func TestManyFeaturesAndClassesNeedNoInnerScrolling(t *testing.T) {
	var csv strings.Builder
	for column := range 40 {
		fmt.Fprintf(&csv, "c%d,", column)
	}
	csv.WriteString("kind\n")
	for row := range 200 {
		for column := range 40 {
			fmt.Fprintf(&csv, "%d.5,", row%20*10+row*(column+1)%7)
		}
		fmt.Fprintf(&csv, "kind-%d\n", row%20)
	}
	p := open(t, startNodes(t, tableOf(t, csv.String()), 1)[0].WebUILink())
	p.do(chromedp.EmulateViewport(1280, 720))
	p.ready()
	p.wait(onScreen("#all-fields") + " && " + onScreen("#ask"))
	p.click("#all-fields")
	p.wait(`document.getElementById("value-39").checkVisibility() && ` + onScreen("#ask") + " && " + nothingScrollsInside)
	p.predict()
	p.pick("#truth select", "kind-7")
	p.click("#truth button")
	p.see("#truth", "Saved: kind-7")
	p.clean()
}

func TestFormAndPredictionNameTheImportantFeature(t *testing.T) {
	var csv strings.Builder
	for column := range 29 {
		fmt.Fprintf(&csv, "c%d,", column)
	}
	csv.WriteString("key,kind\n")
	for row := range 200 {
		for column := range 29 {
			fmt.Fprintf(&csv, "%d.5,", row/2*(column+1)%31)
		}
		fmt.Fprintf(&csv, "%d.5,kind-%d\n", row%2*100+row%7, row%2)
	}
	p := open(t, startNodes(t, tableOf(t, csv.String()), 1)[0].WebUILink())
	p.ready()
	p.wait(`document.getElementById("value-29").checkVisibility()`)
	p.see(".asked.on-page", "Example for key")
	p.clean()
}

func TestReloadKeepsTabAndAddsNoRecentRequest(t *testing.T) {
	n := startNodes(t, dataset.Iris(), 1)[0]
	p := open(t, n.WebUILink())
	p.ready()
	p.click("#to-privacy")
	p.do(chromedp.Reload())
	p.wait(`document.querySelector("#in-short section")?.checkVisibility()`)
	p.click("#to-ask")
	p.ready()
	p.enter("#value-2", "1.4")
	p.click("#ask")
	p.see("#rounds", "petal_length 1.4")
	p.wait(`document.querySelectorAll("#rounds li").length === 1`)
	p.clean()
}

// On a busy machine, changes come faster than maps. If each began a new map, none would ever be drawn.
func TestMapUpdatesAreCoalescedWhileOneIsLoading(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
	p.ready()
	p.eval(`((real, held = new Promise((go) => { window.release = go; })) => {
		window.maps = 0;
		window.fetch = (path, how) => (maps += path === "/consensus", held.then(() => real(path, how)));
	})(fetch)`)
	p.pick("#map-x", "sepal_length")
	p.wait("maps > 0")
	for range 10 {
		p.pick("#map-x", "sepal_length")
		p.pick("#map-x", "sepal_width")
	}
	p.eval("release()")
	p.ready()
	if maps := p.eval("maps"); maps != "2" {
		t.Errorf("21 changes asked for %s maps, want the first and the last", maps)
	}
}

func TestMapShowsBusyIndicator(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
	p.ready()
	const isShown = `document.getElementById("map-busy").checkVisibility({visibilityProperty: true})`
	p.wait("!" + isShown)
	p.eval(`((real, held = new Promise((go) => { window.release = go; })) => { window.fetch = (...how) => held.then(() => real(...how)); })(fetch)`)
	p.pick("#map-x", "sepal_length")
	p.wait(isShown)
	p.eval("release()")
	p.wait("!" + isShown)
}
