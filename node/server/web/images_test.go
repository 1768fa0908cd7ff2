//go:build full && images

package web_test

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
)

// saveImage writes the page into docs/images, as high as its content.
func (p *page) saveImage(name string) {
	p.t.Helper()
	p.eval(`(document.activeElement.blur(), scrollTo(0, 0), document.querySelectorAll(".outcome").forEach((news) => news.replaceChildren()))`)
	p.wait(`document.getAnimations().length === 0`)
	image, err := chromedp.Run(p.ctx, chromedp.Screenshot(chromedp.CSS("html")))
	if err == nil {
		err = os.WriteFile(filepath.Join("../../../docs/images", name+".png"), image, 0o644)
	}
	if err != nil {
		p.t.Fatal(err)
	}
}

// rename gives a node a name that does not come from this machine.
func (p *person) rename(name string) {
	p.t.Helper()
	p.press("#team-name-field", name+kb.Enter)
	p.see("#team-name-outcome", name)
}

// TestImages makes the screenshots of the manual, from Iris and made-up data. Run it with "make images".
func TestImages(t *testing.T) {
	t.Run("demo", func(t *testing.T) {
		p := open(t, flowers(t, "laptop-1", "laptop-2", "laptop-3")[2].PageLink())
		p.see("#node", "Team of 3")
		p.click("#ask")
		p.ready()
		p.wait(`document.getElementById("map-who")`)
		p.saveImage("page")
	})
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
		teacher.seeAfterReload("predicts Survived")
		teacher.wait(hasFocus("#data-outcome"))
		teacher.press("#team-hand-out input", " ")
		teacher.wait(hasFocus("#team-hand-out-invite"))
		teacher.see("#invite-line", "caucus serve --join")
		teacher.copyInvitation("#team-hand-out-invite")

		var student *person
		for _, s := range [][2]string{{"ana", "randforest"}, {"bo", "linear"}, {"cy", "knn"}} {
			student = newPerson(t)
			student.join("#welcome-join", s[0])
			student.seeAfterReload(s[0] + " predicts Survived")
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
		teacher.saveImage("team")
		teacher.visit("test")
		teacher.eval(`document.querySelectorAll("#test-tab > section:not(#board), footer").forEach((part) => part.remove())`)
		teacher.saveImage("leaderboard")
	})
}
