//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/privacy"
	"caucus/node/scoring/report"
)

// siteRows returns a table as CSV. Each size has other rows, and more rows make a better model.
func siteRows(rows int, isNumber bool) string {
	random := rand.New(rand.NewPCG(1, uint64(rows)))
	csv := "dose,age,outcome\n"
	for range rows {
		dose := 10 * random.Float64()
		age := 20 + 60*random.Float64()
		effect := 40*math.Sin(dose) + age + 5*random.NormFloat64()
		outcome := "ill"
		if isNumber {
			outcome = fmt.Sprintf("%.1f", effect)
		} else if effect > 55 {
			outcome = "well"
		}
		csv += fmt.Sprintf("%.3f,%.2f,%s\n", dose, age, outcome)
	}
	return csv
}

type site struct {
	name     string
	rows     int
	switches privacy.Switches
}

func startSites(t *testing.T, isNumber bool, sites ...site) (nodes []*node.Node) {
	t.Helper()
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	for _, s := range sites {
		table := tableOf(t, siteRows(s.rows, isNumber))
		model, err := train.New(t.Context(), table, train.Options{Kind: "knn"})
		must.NoError(t, err)
		c := node.Config{Name: s.name, Model: model, Table: table, MinRows: 5, Switches: s.switches}
		c.Groups = centroids.FromDataset(table, 0, model.Card())
		nodes = append(nodes, startNode(t, c, nodes))
	}
	return nodes
}

// waitForGains waits until so many members report.
func (p *page) waitForGains(members int) {
	p.t.Helper()
	p.wait(fmt.Sprintf(`document.querySelectorAll("#gains .dumbbell").length === %d`, members))
}

// togetherIsRightOfAlone is JavaScript: the direction of the first dumbbell.
const togetherIsRightOfAlone = `(([alone, together]) => together.getBoundingClientRect().x > alone.getBoundingClientRect().x)(
	document.querySelectorAll("#gains circle"))`

func TestScoresButtonSendsRowsAndPrivacySwitchStopsIt(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	for p, rows := range map[*person]int{ana: 60, bo: 400} {
		p.see("#welcome", "Use my own data")
		p.dropOn("#welcome", write(t, filepath.Join(t.TempDir(), "site.csv"), siteRows(rows, false)))
		p.click("#learn")
		p.seeTask("predicts outcome")
		p.wait(hasFocus("#data-outcome"))
	}
	ana.see("#invite-line", "outcome")
	ana.copyInvitation("#invite")
	bo.join("#team-join", "bo")

	ana.visit("test")
	ana.see("#scoreboard tfoot", "not scoredbo")
	ana.see("#worth", "only on centroids")
	ana.see("#send-rows-about", privacy.SampleDisclosure(nil)+" These columns leave: ")
	ana.wait(`document.querySelectorAll("#scoreboard .dots").length === 2`) // her model and the baseline
	ana.wait(`!/caucus |--|To score them/.test(document.getElementById("test-tab").innerText)`)
	ana.expectLittleProse("the offer")
	ana.expectAccessible("the offer")

	ana.press("#send-rows", kb.Enter)
	ana.wait(hasFocus("#send-rows-outcome"))
	ana.see("#worth", "On 60 of your own rows: AUC")
	ana.see("#scoreboard tbody", "bo")
	ana.see("#gains tfoot", "does not reportbo")
	ana.wait(`!document.getElementById("send-rows")`)
	ana.expectLittleProse("the scores")

	ana.visit("privacy")
	ana.wait(`document.querySelector("#switch-send-rows input").checked`)
	ana.press("#switch-send-rows input", " ")
	ana.see("#switch-send-rows-outcome", "Equivalent command")
	ana.visit("test")
	ana.wait(`document.getElementById("send-rows") && !document.getElementById("gains")`)
}

func TestScoresButtonAsksBeforeANewBudget(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	for p, rows := range map[*person]int{ana: 1100, bo: 400} {
		p.see("#welcome", "Use my own data")
		p.dropOn("#welcome", write(t, filepath.Join(t.TempDir(), "site.csv"), siteRows(rows, false)))
		p.click("#learn")
		p.seeTask("predicts outcome")
		p.wait(hasFocus("#data-outcome"))
	}
	ana.see("#invite-line", "outcome")
	ana.copyInvitation("#invite")
	bo.join("#team-join", "bo")
	ana.visit("test")
	ana.press("#send-rows", kb.Enter)
	ana.see("#worth", "On 1,000 of your own rows")

	ana.stop()
	uploads, _ := filepath.Glob(filepath.Join(ana.home, "nodes", "*", "files", "site.csv"))
	if len(uploads) != 1 {
		t.Fatalf("the uploads are %v", uploads)
	}
	write(t, uploads[0], siteRows(300, false))
	ana.serve(t)
	ana.visit("test")
	ana.press("#send-rows", kb.Enter) // although the setting is on
	ana.see("#confirm", "1,000 rows have left so far")
	ana.see("#confirm", "These columns leave: dose, age.")
	ana.press("#confirm .primary", kb.Enter)
	ana.see("#worth", "On 300 of your own rows")
	ana.wait(`!document.getElementById("send-rows")`)
}

func TestScoresOfferNoButtonThatCannotWork(t *testing.T) {
	for want, switches := range map[string]privacy.Switches{
		"This page cannot change its settings": {},
		"ask them to lend their models":        {Here: true},
	} {
		t.Run(want, func(t *testing.T) {
			p := open(t, startSites(t, false, site{"ana", 60, switches}, site{name: "bo", rows: 400})[0].WebUILink())
			p.visit("test")
			p.see("#worth", "only on centroids")
			p.wait(fmt.Sprintf(`document.getElementById("test-tab").innerText.split(%q).length === 2`, want))
			p.wait(`!document.querySelector("#action button")`)
			p.seeNoFlag()
			p.clean()
		})
	}
}

func TestDumbbellGoesFromAloneToTogether(t *testing.T) {
	for metric, isNumber := range map[string]bool{"AUC": false, "RMSE": true} {
		t.Run(metric, func(t *testing.T) {
			sending := privacy.Switches{SendsRows: true}
			nodes := startSites(t, isNumber, site{"ana", 40, sending}, site{"bo", 400, sending}, site{name: "cy", rows: 300})
			p := openInFront(t, nodes[0].WebUILink())
			p.visit("test")
			p.waitForGains(2)
			p.see("#worth .headline", "Yes.")
			p.see("#gains .chart-title", metric)
			p.see("#gains tbody tr", "better")
			p.wait(fmt.Sprintf("%s === %t", togetherIsRightOfAlone, !isNumber))
			p.see("#gains tfoot", "does not reportcy")
			p.wait(`!/beats your/.test(document.getElementById("test-tab").innerText)`) // the verdict is stated once
			p.expectAccessibleTabs("sites", "test")

			must.NoError(t, nodes[1].Close())
			p.see("#gains tbody tr:last-child", "offline")
			p.clean()
		})
	}
}

func TestGainsOfThirtyFitAndNamesStayText(t *testing.T) {
	evil := "<img src=x onerror=alert(1)>" + strings.Repeat("W", 32)
	e := api.Evaluation{Gains: []api.Gain{{Name: evil}, {Name: "asleep", Offline: true}}}
	for i := range 28 {
		gain := api.Gain{Name: evil, Verdict: api.Unknown, Rows: 1000, Offline: i == 0}
		gain.Tested = api.Tested{Metric: "auc", MetricAlone: float64(i) / 27, MetricTogether: 1}
		e.Gains = append(e.Gains, gain)
	}
	report.AddCells(&e)
	reply, _ := json.Marshal(e)

	p := open(t, startSites(t, false, site{name: "ana", rows: 40})[0].WebUILink())
	p.visit("test")
	p.eval(fmt.Sprintf(`Promise.all([import("/scores/gains.js"), %s]).then(([{gainsChart}, {gains, cells}]) =>
		document.getElementById("test-tab").after(gainsChart(gains, cells.gains)))`, reply))
	p.see("#gains tbody", evil)
	p.see("#gains tfoot", "does not report"+evil+" offlineasleep")
	for _, width := range []int64{1280, 800, 360} {
		p.resize(width, 800)
		p.wait(`(({scrollWidth, clientWidth}) => scrollWidth <= clientWidth)(document.querySelector(".gains"))`)
		p.wait(`[...document.querySelectorAll("#gains circle")].filter((dot) => {
			const [inner, outer] = [dot, dot.parentElement].map((part) => part.getBoundingClientRect());
			return outer.width > 150 && inner.left >= outer.left && inner.right <= outer.right;
		}).length === 56`)
	}
	p.clean()
}

func TestWarningOnMemberIsVisibleAndHintIsFolded(t *testing.T) {
	p := open(t, startSites(t, false, site{name: "ana", rows: 40})[0].WebUILink())
	p.visit("test")
	e := api.Evaluation{Members: []api.Score{{Name: "bo", Note: note.Swapped.With().Text}, {Name: "cy", Note: note.Offline.With().Text}}}
	e.Findings = api.NewFindings(note.Swapped.With(), note.Offline.With())
	report.AddCells(&e)
	reply, _ := json.Marshal(e)
	p.eval(fmt.Sprintf(`window.fetch = ((real) => (path, options) => path.startsWith("/evaluate/") ? Promise.resolve(Response.json(%s)) : real(path, options))(fetch)`, reply))
	p.evaluateFile(siteRows(30, false))
	p.see("#tested > .banner.warn", "bo: its class labels seem swapped")
	p.see("#tested .hints:not([open])", "cy: offline")
	p.clean()
}
