//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest"
	"caucus/node/api"
)

// contestant returns the settings of a node with a k-nearest-neighbours model of the iris data.
func contestant(t *testing.T, name string, neighbours float64) node.Config {
	t.Helper()
	table := dataset.Iris()
	model, err := train.New(t.Context(), table, train.Options{Kind: "knn", Params: map[string]float64{"n_neighbors": neighbours}})
	if err != nil {
		t.Fatal(err)
	}
	return node.Config{Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// hiddenTest has 30 flowers that no model has seen.
func hiddenTest(t *testing.T, card ml.Card) *hiddentest.Test {
	t.Helper()
	csv := "sepal_length,sepal_width,petal_length,petal_width,species\n"
	for i := range 10 {
		csv += fmt.Sprintf("5.0%d1,3.41,1.45,0.21,setosa\n5.9%[1]d1,2.77,4.26,1.33,versicolor\n6.6%[1]d1,2.97,5.55,2.03,virginica\n", i)
	}
	path := filepath.Join(t.TempDir(), "test.csv")
	if err := os.WriteFile(path, []byte(csv), 0o600); err != nil {
		t.Fatal(err)
	}
	test, err := hiddentest.OpenTest(t.Context(), path, card, nil, nil)
	if err != nil {
		t.Fatal(err)
	}
	return test
}

func TestHostMemberAndGuestSeeLeaderboard(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	c := contestant(t, "teacher", 5)
	c.HiddenTest.Test = hiddenTest(t, c.Model.Card())
	teacher := startNode(t, c, nil)
	p := open(t, teacher.WebUILink())
	p.click("#to-test")
	p.see("#board-title", "teacher’s hidden test · 30 rows · species")
	ana := startNode(t, contestant(t, "ana", 7), []*node.Node{teacher})
	p.see("#ranking", "ana")
	p.see("#ranking .own", "teacher")
	p.wait(`!document.getElementById("scores").open`) // the scoreboard stays closed, because its scores are unrounded
	if marks := p.download("#save-marks", "board.csv"); !strings.Contains(marks, "ana") {
		t.Errorf("the marks are %q", marks)
	}
	p.clean()

	p = open(t, ana.WebUILink())
	p.click("#to-test")
	p.see("#ranking .own", "ana")
	p.see("#scores[open]", "On your own table")
	p.clean()

	p = open(t, teacher.URL())
	p.wait(onScreen("#purpose"))
	p.look("guest")
	p.click("#to-test")
	p.see("#ranking", "100%")
	p.wait(`[...document.querySelectorAll("#test-tab :is(section, button)")].filter((part) => part.checkVisibility()).map((part) => part.id).join() === "board,full-screen"`)
	if err := ana.Close(); err != nil {
		t.Fatal(err)
	}
	p.see("#ranking .away", "ana")
	p.clean()
}

func TestReportDownloadsWithoutLeaderboard(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	p := open(t, startNode(t, contestant(t, "ana", 5), nil).WebUILink())
	p.click("#to-test")
	if report := p.download("#save-report", "report.html"); !strings.Contains(report, "ana") {
		t.Errorf("the report is %q", report)
	}
	p.wait(`!document.getElementById("board").checkVisibility()`)
	p.clean()
}

// pretendBoard shows a leaderboard with these entries, which get their ranks in this order.
func (p *page) pretendBoard(entries []api.Entry) {
	p.t.Helper()
	for i := range entries {
		if entries[i].Reason == "" {
			entries[i].Rank = i + 1
		}
	}
	board, err := json.Marshal(api.Board{
		Keeper: "<i>teacher", Target: "<i>species", Rows: 268, Entries: entries,
		Together: &api.Reference{Name: "together", Text: "83%", Models: len(entries)}, Always: &api.Reference{Answer: "<i>versicolor", Text: "33%"},
	})
	if err != nil {
		p.t.Fatal(err)
	}
	p.wait(`document.getElementById("scores-title").textContent`) // the real board has come
	p.eval(fmt.Sprintf(pageModule+`.then(({ update }) => update({ board: %s }))`, board))
}

func thirtyEntries() (entries []api.Entry) {
	for i := range 30 {
		name := fmt.Sprintf("<i>katarzyna-wisniewska-laptop (%04d)", i)
		entries = append(entries, api.Entry{Node: name, Name: name, Model: "<i>HistGradientBoostingClassifier", Tries: 12, Figure: 0.8, Text: "80%"})
	}
	return entries
}

func TestLeaderboardOfThirtyFitsProjectorAndEscapesHTML(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.do(chromedp.EmulateViewport(1280, 720))
	p.click("#to-test")
	entries := thirtyEntries()
	p.pretendBoard(entries)
	p.wait(`document.querySelectorAll("#ranking li").length === 30`)
	p.wait(onScreen("#board"))
	p.wait(`parseFloat(getComputedStyle(document.querySelector("#ranking .figure")).fontSize) >= 22`)
	p.wait(`[...document.querySelectorAll("#ranking :is(li, .who)")].every((row) => row.scrollWidth <= row.clientWidth)`)

	entries[28], entries[29] = api.Entry{Name: "<i>bo", Reason: "it predicts <i>"}, api.Entry{Name: "li", Reason: "it predicts <i>"}
	p.pretendBoard(entries)
	p.wait(`document.getElementById("unranked").textContent === "<i>bo, li – no rank. It predicts <i>."`)
	p.wait(onScreen("#board") + ` && !document.querySelector("#board i")`)
	p.click("#full-screen")
	p.wait(`document.fullscreenElement?.id === "board"`)
	p.look("thirty-on-a-projector")
	p.wait(onScreen("#references") + " && " + onScreen("#unranked"))
	p.clean()
}

func TestLeaderboardAnimationRespectsReducedMotion(t *testing.T) {
	for motion, want := range map[string]string{"no-preference": "0 glides,1 glides,1 glows", "reduce": "1 glows"} {
		p := open(t, startNodes(t, dataset.Iris(), 1)[0].URL())
		if _, err := chromedp.Call(p.ctx, emulation.SetEmulatedMedia, emulation.SetEmulatedMediaParams{
			Features: []*emulation.MediaFeature{{Name: "prefers-reduced-motion", Value: motion}},
		}); err != nil {
			t.Fatal(err)
		}
		p.eval(`(window.seen = [], Element.prototype.animate = function (how) { seen.push(this.querySelector("small").textContent.at(-2) + (how.translate ? " glides" : " glows")); })`)
		entries := thirtyEntries()[:3]
		p.pretendBoard(entries)
		p.click("#to-test")
		entries[1].Tries++
		slices.Reverse(entries[:2])
		p.pretendBoard(entries)
		p.see("#ranking li:first-child", "13 submissions")
		if got := p.eval("seen.sort()"); got != want {
			t.Errorf("with motion %s: %s, want %s", motion, got, want)
		}
	}
}
