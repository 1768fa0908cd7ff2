//go:build full && images

package web_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/privacy"
)

// saveImage writes the page into docs/images, as high as its content.
func (p *page) saveImage(name string) { p.t.Helper(); p.savePart("html", name) }

// savePart writes an element of the page into docs/images.
func (p *page) savePart(element, name string) {
	p.t.Helper()
	p.eval(`(document.activeElement.blur(), scrollTo(0, 0), document.querySelectorAll(".outcome").forEach((news) => news.replaceChildren()))`)
	p.wait(`document.getAnimations().length === 0`)
	image, err := chromedp.Run(p.ctx, chromedp.Screenshot(chromedp.CSS(element)))
	if err == nil {
		err = os.WriteFile(filepath.Join("../../../docs/images", name+".png"), image, 0o644)
	}
	must.NoError(p.t, err)
}

// rename gives a node a name that does not come from this machine.
func (p *person) rename(name string) {
	p.t.Helper()
	p.press("#team-name-field", name+kb.Enter)
	p.see("#team-name-outcome", name)
}

// saveNetwork shows a team with five model types, after a round about a flower on which they disagree.
func saveNetwork(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	table := dataset.Iris()
	var nodes []*node.Node
	for _, m := range [][2]string{{"ana", "knn"}, {"bo", "randforest"}, {"cy", "svm"}, {"dee", "linear"}, {"eli", "tree"}} {
		model, err := train.New(t.Context(), table, train.Options{Kind: m[1]})
		must.NoError(t, err)
		c := node.Config{Name: m[0], Model: model, Table: table, Groups: centroids.FromDataset(table, 0, model.Card())}
		nodes = append(nodes, startNode(t, c, nodes))
	}
	p := openInFront(t, nodes[0].WebUILink())
	p.see("#node", "Team of 5")
	for i, value := range []string{"6.1", "2.7", "5.0", "1.6"} {
		p.enter(fmt.Sprint("#value-", i), value)
	}
	p.predict()
	p.do(chromedp.EmulateViewport(940, 800, chromedp.EmulateScale(1.5)))
	p.watchTeam()
	p.wait(`document.querySelectorAll(".peer-weight").length === 5`)
	p.wait(`new Set([...document.querySelectorAll(".peer-weight")].map(({textContent}) => textContent)).size > 1`) // they are learned
	p.click("#network-predict")
	p.wait(`document.querySelectorAll(".has-vote").length === 4`)
	p.eval(`document.querySelectorAll("#network-part > :not(#network, #network-width)").forEach((part) => part.remove())`)
	p.eval(`document.body.style.background = "var(--card)"`) // behind the round corners
	p.savePart("#network-part", "network")
}

// saveScores shows the tab Scores of the smallest of three sites that send their rows.
func saveScores(t *testing.T) {
	sending := privacy.Switches{SendsRows: true}
	nodes := startSites(t, false, site{"north", 40, sending}, site{"south", 120, sending}, site{"west", 400, sending})
	p := open(t, nodes[0].WebUILink())
	p.visit("test")
	p.waitForGains(3)
	p.savePart("section:has(#scores)", "scores")
}

// TestImages makes the screenshots of the manual, from Iris and made-up data. Run it with "make images".
func TestImages(t *testing.T) {
	t.Run("demo", func(t *testing.T) {
		p := open(t, flowers(t, "laptop-1", "laptop-2", "laptop-3")[2].WebUILink())
		p.see("#node", "Team of 3")
		p.predict()
		p.ready()
		p.wait(`document.getElementById("map-who")`)
		p.saveImage("page")
	})
	t.Run("network", saveNetwork)
	t.Run("scores", saveScores)
	t.Run("class", func(t *testing.T) {
		teacher := newPerson(t)
		teacher.press("#welcome-data", kb.Enter)
		teacher.rename("teacher")
		teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
		for _, column := range []string{"Name", "Boat"} {
			teacher.press(`[aria-label="Use `+column+`"]`, " ")
			teacher.wait(`[...document.querySelectorAll("#preview-rows th.dropped")].at(-1).innerText.includes("` + column + `")`)
		}
		teacher.saveImage("first-rows")
		teacher.press("#learn", kb.Enter)
		teacher.seeTask("predicts Survived")
		teacher.wait(hasFocus("#data-outcome"))
		teacher.flip("#team-hand-out")
		teacher.wait(hasFocus("#team-hand-out-invite"))
		teacher.see("#invite-line", "caucus serve --join")
		teacher.copyInvitation("#team-hand-out-invite")

		var student *person
		for _, s := range [][2]string{{"ana", "randforest"}, {"bo", "linear"}, {"cy", "knn"}} {
			student = newPerson(t)
			student.join("#welcome-join", s[0])
			student.seeTask(s[0] + " predicts Survived")
			student.wait(hasFocus("#data-outcome"))
			teacher.wait(boardHas(s[0], "auto"))
			student.arrowTo("#kind", s[1])
			student.press("#train", kb.Enter)
			student.see("#model-place", s[1])
			teacher.wait(boardHas(s[0], s[1]))
			if s[0] == "bo" {
				student.see("#try-2", "%")
				student.resize(1280, 800)
				student.saveImage("my-node")
			}
		}
		student.stop()
		teacher.see("#members-online", "3 of 4 online")
		teacher.visit("ask")
		teacher.press("#ask", kb.Enter)
		teacher.visit("team")
		teacher.wait(`[...document.querySelectorAll(".member")].filter(({innerText}) => / ms\s+\d+%\s+\d+%$/.test(innerText)).length === 3`)
		teacher.see("#notices", "cy shut down")
		teacher.press("#network-predict", kb.Enter)
		teacher.see(".peer-result", "ensemble")
		teacher.saveImage("team")
		teacher.visit("test")
		teacher.eval(`document.querySelectorAll("#test-tab > section:not(#board), footer").forEach((part) => part.remove())`)
		teacher.saveImage("leaderboard")
	})
}
