//go:build full

package web_test

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/cdproto/emulation"
	"github.com/chromedp/chromedp"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
)

// contestant returns the settings of a node with a k-nearest-neighbours model of the iris data.
func contestant(t *testing.T, name string, neighbours float64) node.Config {
	t.Helper()
	table := dataset.Iris()
	model, err := train.New(t.Context(), table, train.Options{Kind: "knn", Params: map[string]float64{"n_neighbors": neighbours}})
	must.NoError(t, err)
	return node.Config{Name: name, Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
}

// hiddenTest has 30 flowers that no model has seen.
func hiddenTest(t *testing.T, card ml.Card) *split.Test {
	t.Helper()
	csv := "sepal_length,sepal_width,petal_length,petal_width,species\n"
	for i := range 10 {
		csv += fmt.Sprintf("5.0%d1,3.41,1.45,0.21,setosa\n5.9%[1]d1,2.77,4.26,1.33,versicolor\n6.6%[1]d1,2.97,5.55,2.03,virginica\n", i)
	}
	path := filepath.Join(t.TempDir(), "test.csv")
	must.WriteFile(t, path, csv)
	test, err := split.OpenTest(t.Context(), path, card, nil, nil)
	must.NoError(t, err)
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
	p.see("#exact details:not([open])", "ana") // it stays closed, because its scores are unrounded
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
	must.NoError(t, ana.Close())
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
	p.wait(`!document.getElementById("board")`)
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
	must.NoError(p.t, err)
	p.eval(pageModule + `.then(({ store }) => { window.store = store; })`)
	p.wait(`store.board !== undefined`) // the real one has come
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

func TestFullScreenHasWholeNames(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.click("#to-test")
	var entries []api.Entry
	for i, name := range []string{"Alexandra Konstantinopoulou", "Alexandra Konstantinidou-Papadopoulou", strings.Repeat("W", 60)} {
		figure := 0.8 - 0.03*float64(i)
		entries = append(entries, api.Entry{
			Node: name, Name: name, Model: "HistGradientBoostingClassifier", Tries: 12, Own: i == 1, Away: i == 1,
			Figure: figure, Text: fmt.Sprintf("%.0f%%", 100*figure), Interval: [2]float64{figure - 0.05, figure + 0.05},
		})
	}
	p.pretendBoard(entries)
	p.click("#full-screen")
	p.wait(`document.fullscreenElement?.id === "board"`)
	for _, size := range [][2]int64{{1920, 1080}, {1024, 768}, {1280, 720}} {
		p.resize(size[0], size[1])
		p.wait(`[...document.querySelectorAll("#ranking .who > .whole")].filter((name) => name.scrollWidth <= name.clientWidth).length === 3`)
		p.wait(onScreen("#ranking") + ` && parseFloat(getComputedStyle(document.querySelector("#ranking .who")).fontSize) >= 28`)
	}
	p.look("long-names")
	p.clean()
}

func TestLastLeaderboardStaysWhenTheTeacherStops(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.train("ship.csv", passengers(), "Survived")
	teacher.flip("#team-hand-out")
	teacher.see("#invite-line", "caucus serve --join")
	teacher.copyInvitation("#team-hand-out-invite")
	ana.join("#welcome-join", "ana")
	ana.seeTask("ana predicts Survived")
	ana.wait(hasFocus("#data-outcome"))
	guest := openInFront(t, "http://localhost:"+teacher.port)
	anasGuest := openInFront(t, "http://localhost:"+ana.port)
	for _, p := range []*page{ana.page, guest, anasGuest, teacher.page} {
		p.click("#to-test")
		p.see("#references", "Ensemble of 2")
		p.holds(`!document.getElementById("board-offline").textContent`)
	}
	teacher.click("#full-screen")
	const figures = `Array.from(document.querySelectorAll("#board-title, #ranking .figure, #references"), ({textContent}) => textContent).join()`
	live := ana.eval(figures)

	teacher.stop()
	expectOffline := func(p *page) {
		t.Helper()
		p.see("#board-offline", "This leaderboard is from ")
		p.wait(onScreen("#board-offline") + ` && !document.querySelector("#save-board, #scores[open]")`)
		if got := p.eval(figures); got != live {
			t.Errorf("the leaderboard is %s, want %s", got, live)
		}
	}
	for _, p := range []*page{teacher.page, guest, anasGuest, ana.page} {
		expectOffline(p)
	}
	teacher.holds(`document.fullscreenElement?.id === "board"`)
	teacher.look("projector-offline")
	ana.look("teacher-offline")
	ana.expectAccessible("the last leaderboard")

	nextDay(t, ana)
	ana.click("#to-test")
	expectOffline(ana.page)
	ana.see("#model-place", "is offline")
	teacher.serve(t)
	ana.wait(`document.getElementById("save-board") && !document.getElementById("board-offline").textContent`)

	ana.click("#to-setup")
	ana.click("#team-leave")
	ana.agree()
	ana.see("#team-outcome", "You have left the team")
	ana.wait(`!document.getElementById("board")`)
	if kept, _ := filepath.Glob(filepath.Join(ana.home, "nodes", "*", "last-board.json")); kept != nil {
		t.Errorf("she keeps the leaderboard of a team that she has left: %v", kept)
	}
}

func TestExactScoresAreThoseOfTheLeaderboard(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	c := contestant(t, "teacher", 5)
	c.HiddenTest.Test = hiddenTest(t, c.Model.Card())
	teacher := startNode(t, c, nil)
	startNode(t, contestant(t, "ana", 149), []*node.Node{teacher})
	p := open(t, teacher.WebUILink())
	p.click("#to-test")
	p.see("#references .always", "33%")
	p.see("#references .together", "100%")
	p.click("#exact-title")
	p.see("#exact tbody tr:first-child", "ensemble100.0%")
	p.see("#exact tbody tr:nth-child(2)", "teacherknn100.0%88 to 100%1")
	p.see("#exact tbody tr:last-child", "33.3%")
	p.holds(`!/your (own )?(rows|table|model)|weight/i.test(document.getElementById("exact").textContent)`)
	p.click("#scores-title")
	p.see("#worth", "150 of your own rows")
	p.holds(`!document.querySelector("#scoreboard .scores")`)
	p.look("exact-scores")
	p.clean()
}

func TestStudentSeesHisOwnTestAndARemovedOneSeesNone(t *testing.T) {
	teacher, ana := startClass(t)
	c := contestant(t, "bo", 9)
	c.HiddenTest.Test = hiddenTest(t, c.Model.Card())
	bo := openInFront(t, startNode(t, c, []*node.Node{teacher}).WebUILink())
	bo.see("#board-title", "teacher’s hidden test")
	bo.see("#exact tbody", "ana") // his own
	removed := openInFront(t, ana.WebUILink())
	removed.see("#ranking .own", "ana")

	openInFront(t, teacher.WebUILink()).eval(`void import("./store/api.js").then(({ call }) => call("/members/ana/remove", {}))`)
	bo.wait(`!document.getElementById("ranking").textContent.includes("ana")`)
	removed.wait(`!document.getElementById("board")`)
}
