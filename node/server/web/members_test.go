//go:build full

package web_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/api"
)

func TestTheTeamIsOneTableWithAbsentMembers(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 3)
	p := openInFront(t, nodes[0].WebUILink())
	p.see("#node", "Team of 3")
	p.click("#ask")
	p.openTab("#to-team")
	p.wait(`[...document.querySelectorAll(".member")].filter(({innerText}) => /knn\s+online\s+http:\S+\s+<?[\d,]+ ms\s+\d+%\s+\d+%$/.test(innerText)).length === 3`)
	p.wait(`document.getElementById("team-tab").innerText.split("always setosa").length === 2`)
	p.see("#compared", "all members")

	must.NoError(t, nodes[2].Close())
	p.see("#members-online", "2 of 3 online")
	p.see("#node", "Team of 2")
	p.press("#members tr:last-child .opener", kb.Enter)
	p.see(".member-details", "Last seen")
	p.press(".member-details button", kb.Enter)
	p.see("#confirm", "new join link")
	p.holds(`!document.getElementById("keep-offline")`) // nobody else is offline
	p.press("#confirm .primary", kb.Enter)
	p.see("#members-online", "2 of 2 online")
	p.clean()
}

func TestAMutedMemberIsMarked(t *testing.T) {
	csv := "length,width,kind\n"
	for i := range 200 {
		csv += fmt.Sprintf("%d,%d,%s\n", i, i*37%101, []string{"bean", "cone"}[i/100])
	}
	swapped := strings.NewReplacer("bean", "cone", "cone", "bean").Replace(csv)
	var tables []*dataset.Dataset
	for _, text := range []string{csv, swapped + "7,7,cone\n"} {
		table, err := dataset.Read(strings.NewReader(text), dataset.Options{})
		must.NoError(t, err)
		tables = append(tables, table)
	}
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	var nodes []*node.Node
	for i, table := range []*dataset.Dataset{tables[0], tables[0], tables[1]} {
		c := member(t, table, i)
		c.Table = table
		nodes = append(nodes, startNode(t, c, nodes))
	}
	p := openInFront(t, nodes[0].WebUILink())
	p.openTab("#to-team")
	p.wait(`[...document.querySelectorAll(".member")].filter((m) => /muted[^]*\s0%$/.test(m.innerText)).length === 1`)
	p.clean()
}

func TestAFixedWeightOfZeroIsNoWarning(t *testing.T) {
	nodes := startNodes(t, dataset.Iris(), 2)
	c := member(t, dataset.Iris(), 2)
	c.Weights = api.FixedWeights{nodes[0].Name(): 0}
	p := openInFront(t, startNode(t, c, nodes).WebUILink())
	p.see("#node", "Team of 3")
	p.click("#ask")
	p.see("#votes", "not asked")
	p.wait(`!document.body.innerText.includes("Not all members voted") && !document.querySelector("#votes .bad-text")`)
	p.clean()
}
