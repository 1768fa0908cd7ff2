//go:build full

package web_test

import (
	_ "embed"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/node"
	"caucus/tests/headless"
)

//go:embed testdata/prose.js
var visibleProse string

const mostWords = 120

var proseWord = regexp.MustCompile(`\S*\pL\S*`)

// tabContent has, for each tab, an element that is there when the tab has loaded.
var tabContent = map[string]string{
	"ask": "#decided", "file": "#file-table", "test": "#ranking li, #scoreboard > :not(p.muted)", "team": "#members table",
	"setup": "#setup-tab > section", "recent": "#recent-tab", "privacy": "#in-short .fold",
}

var allTabs = []string{"ask", "file", "test", "team", "setup", "recent", "privacy"}

func (p *page) visit(tab string) {
	p.t.Helper()
	p.openTab("#to-" + tab)
	p.wait(fmt.Sprintf(`document.querySelector(%q) && !document.querySelector('[aria-busy="true"]')`, tabContent[tab]))
}

// expectLittleProse counts the words that are shown now, including those of privacy warnings.
func (p *page) expectLittleProse(where string) {
	p.t.Helper()
	text := p.eval(visibleProse)
	if words := len(proseWord.FindAllString(text, -1)); words > mostWords {
		p.t.Errorf("%s shows %d words of prose, want at most %d: %s", where, words, mostWords, text)
	}
}

func (p *page) expectShortTabs(who string, tabs ...string) {
	p.t.Helper()
	for _, tab := range tabs {
		p.visit(tab)
		p.expectLittleProse(who + ", tab " + tab)
	}
}

// violations runs axe-core on what is shown now, and returns its findings.
func (p *page) violations() string {
	p.t.Helper()
	if p.eval("typeof axe") == "undefined" {
		p.eval("(() => {" + headless.Axe(p.t) + "\n})()")
	}
	p.eval(`(window.found = undefined, axe.run({preload: false, resultTypes: ["violations"]}).then(({violations}) => violations
		.flatMap(({id, nodes}) => nodes.map(({target, failureSummary}) => id + " at " + target + ": " + failureSummary)),
		(problem) => [problem]).then((lines) => { window.found = lines; }))`)
	p.wait("window.found")
	return p.eval(`found.join("\n")`)
}

func (p *page) expectAccessible(where string) {
	p.t.Helper()
	for _, theme := range []string{"dark", "light"} {
		p.eval(fmt.Sprintf("document.documentElement.dataset.theme = %q", theme))
		if found := p.violations(); found != "" {
			p.t.Errorf("%s, in %s mode:\n%s", where, theme, found)
		}
	}
}

// expectAllByKeyboard checks that Tab reaches each control of the open tab.
func (p *page) expectAllByKeyboard(tab string) {
	p.t.Helper()
	controls := fmt.Sprintf(`[...document.querySelectorAll("#%s-tab :is(a, button, input, select, summary, [role=application])")]
		.filter((control) => control.checkVisibility({visibilityProperty: true}) && !control.disabled)`, tab)
	count, _ := strconv.Atoi(p.eval(controls + ".length"))
	p.eval(`(window.reached = new Set(), document.body.onkeyup = ({target}) => reached.add(target.id || target), "")`)
	p.keys(strings.Repeat(kb.Tab, count+6)) // the header and scrolling tables are stops, too
	if missed := p.eval(controls + `.filter((control) => !reached.has(control.id || control)).map(({outerHTML}) => outerHTML)`); missed != "" {
		p.t.Errorf("on the tab %s, the key Tab does not reach %s", tab, missed)
	}
	p.eval(`document.querySelector('#tabs [aria-selected="true"]').focus()`)
}

// expectAccessibleTabs checks tabs with all their parts expanded.
func (p *page) expectAccessibleTabs(who string, tabs ...string) {
	p.t.Helper()
	for _, tab := range tabs {
		p.visit(tab)
		p.eval(fmt.Sprintf(`(window.closedParts = document.querySelectorAll("#%s-tab details:not([open])")).forEach((part) => { part.open = true; })`, tab))
		p.expectAccessible(who + ", tab " + tab)
		p.expectAllByKeyboard(tab)
		p.eval(`closedParts.forEach((part) => { part.open = false; })`)
	}
}

func (p *page) expectAccessibleDialog(button string) {
	p.t.Helper()
	p.press(button, kb.Enter)
	p.wait(hasFocus("dialog[open] *"))
	p.expectAccessible("the dialog of " + button)
	p.keys(kb.Escape)
	p.wait(hasFocus(button))
}

func TestTheDemoIsShortAndAccessible(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	n := startNode(t, contestant(t, "ana", 3), nil)
	startNode(t, contestant(t, "bo", 7), []*node.Node{n})
	startNode(t, contestant(t, "cy", 11), []*node.Node{n})
	p := openInFront(t, n.WebUILink())
	p.see("#node", "Team of 3 predicts species")
	p.ready()
	p.press("#ask", kb.Enter)
	p.see("#rounds", "versicolor")
	p.expectShortTabs("demo", allTabs...)

	p.predictFile("sepal_length,sepal_width,petal_length,petal_width\n,,1.4,0.2\n,,4.9,1.65\n")
	p.see("#scored .headline", "2 rows")
	p.evaluateFile("petal_length,petal_width,species\n" + strings.Repeat("1.45,0.21,setosa\n4.41,1.32,versicolor\n4.42,1.33,virginica\n", 20))
	p.see("#tested .matrix", "setosa")
	p.click("#test-title")
	p.visit("team")
	p.press("#members tr:last-child .opener", kb.Enter)
	p.see(".member-details", "Remove")
	p.expectAccessibleTabs("demo", "ask", "file", "test", "team", "recent")

	p.resize(390, 844)
	p.expectAccessibleTabs("phone", "team")

	p.press("#invite", kb.Enter)
	p.holds(`!document.getElementById("invitation").innerText.includes("Privacy")`) // this node has no switch for a tunnel
	p.clean()

	guest := openInFront(t, n.URL())
	guest.see("#node", "Team of 3 predicts species")
	guest.expectShortTabs("guest", "ask", "file")
	guest.expectAccessibleDialog("#unlock")
	guest.eval(`document.getElementById("node").style.color = "#ddd"`)
	if found := guest.violations(); !strings.Contains(found, "color-contrast at #") {
		t.Errorf("axe-core does not notice pale text: %q", found)
	}
}

func TestClassroomTabsAreShortAndAccessible(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.expectShortTabs("lone node", allTabs...)
	teacher.visit("ask")
	teacher.expectAccessible("the welcome")
	teacher.expectAccessibleDialog("#welcome-join")
	teacher.expectAccessibleTabs("lone node", "setup")
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.expectLittleProse("the preview")
	teacher.expectAccessible("the preview")
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.expectLittleProse("a trained node")
	teacher.holds(`document.getElementById("team-hand-out-about").checkVisibility()`) // the privacy warning

	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.see("#invite-line", "caucus serve --join")
	teacher.expectAccessibleDialog("#team-hand-out-invite") // this copies the line
	ana.join("#welcome-join", "ana")
	ana.seeTask("ana predicts Survived")
	ana.wait(hasFocus("#data-outcome") + ` && document.querySelector("#try-1")`)
	ana.expectShortTabs("student", allTabs...)
	ana.expectAccessibleTabs("student", "setup")

	teacher.see("#ranking", "ana")
	teacher.expectShortTabs("teacher", allTabs...)
	teacher.holds(`["hand-out", "lend", "tunnel"].every((name) => document.getElementById("switch-" + name + "-about").checkVisibility())`)
	teacher.expectAccessibleTabs("teacher", "test", "privacy", "setup")
	teacher.expectAccessibleDialog("#new-contest")
}
