//go:build full

package web_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/ml/dataset"
	"caucus/node"
)

func TestJoiningWithoutDataShowsTeamsTargetAndFeatures(t *testing.T) {
	houses := "area,price,rooms\n"
	for i := range 60 {
		houses += fmt.Sprintf("%d,%d,%d\n", 50+i*7%90, 1000*(50+i*7%90)+i, 1+i%3)
	}
	team := towns(t, "", false)
	p := newPerson(t)
	p.click("#welcome-join")
	p.enter("#join-line", team.JoinLink()+kb.Enter)
	p.see("#data-outcome", "still trained on Iris")
	const banner = "#team-task"
	p.see(banner, "your team predicts price")

	startNode(t, member(t, dataset.Iris(), 0), []*node.Node{team}) // a second newcomer does not make it an Iris team
	nextDay(t, p)
	p.see(banner, "does not vote with")
	p.see(banner, "the target column price, and some or all of these features: area.")

	p.press("#team-task-data", kb.Enter)
	p.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "houses.csv"), houses))
	p.wait(hasFocus("#preview-title"))
	p.see("#preview-rows th.predicted", "price")
	p.press("#learn", kb.Enter)
	p.seeTask("predicts price")
	p.see("#node", "Team of 4")
	p.wait(`!document.getElementById("team-task")`)
}

func TestTeamTargetDoesNotOverrideDrop(t *testing.T) {
	team := towns(t, "", false)
	p := newPerson(t)
	p.click("#welcome-join")
	p.enter("#join-line", "caucus serve --drop +price --join "+team.JoinLink()+kb.Enter)
	p.agree()
	p.see("#data-outcome", "still trained on Iris")
	p.see("#team-task", "your team predicts price")
	p.dropOn("#my-data", write(t, filepath.Join(t.TempDir(), "houses.csv"), "area,price,kind\n"+strings.Repeat("50,100,flat\n90,200,house\n", 20)))
	p.wait(hasFocus("#preview-title"))
	p.see("#preview-rows th.dropped", "price")
	p.see("#preview-rows th.predicted", "kind")
}
