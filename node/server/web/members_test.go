//go:build full

package web_test

import (
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/ml/dataset"
)

func TestTheTeamIsOneTableWithAbsentMembers(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 3)
	p := openInFront(t, nodes[0].PageLink())
	p.see("#node", "Team of 3")
	p.click("#ask")
	p.openTab("#to-team")
	p.wait(`[...document.querySelectorAll(".member")].filter(({innerText}) => /knn\s+online\s+http:\S+\s+<?[\d,]+ ms\s+\d+%\s+\d+%$/.test(innerText)).length === 3`)
	p.wait(`document.getElementById("team-tab").innerText.split("always setosa").length === 2`)
	p.see("#compared", "all members")

	if err := nodes[2].Close(); err != nil {
		t.Fatal(err)
	}
	p.see("#members-online", "2 of 3 online")
	p.see("#node", "Team of 2")
	p.press("#members tr:last-child .opener", kb.Enter)
	p.see(".member-details", "Last seen")
	p.eval("window.confirm = () => true")
	p.press(".member-details button", kb.Enter)
	p.see("#members-online", "2 of 2 online")
	p.clean()
}
