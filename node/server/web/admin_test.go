//go:build full

package web_test

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
	"caucus/node"
)

func TestATeacherBecomesTheAdministrator(t *testing.T) {
	const isOffered = `document.getElementById("team-admin")?.checkVisibility()`
	teacher, ana := newPerson(t), newPerson(t)
	teacher.press("#welcome-data", kb.Enter)
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.wait(isOffered + ` && document.getElementById("team-admin").checked`)
	teacher.look("admin-offer")
	teacher.openTab("#to-privacy")
	teacher.wait(`document.getElementById("switch-admin").checkVisibility()`)
	teacher.look("admin-offer-privacy")
	teacher.openTab("#to-setup")
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite") + " && !" + isOffered)
	teacher.copyInvitation("#invite")
	ana.join("#welcome-join", "ana")
	ana.seeTask("ana predicts Survived")
	ana.wait(hasFocus("#data-outcome"))

	ana.see("#members tbody tr:last-child .pill", "admin")
	ana.openTab("#to-team")
	ana.press("#members tr:last-child .opener", kb.Enter)
	ana.wait(`document.querySelector(".member-details").textContent.includes("key" + document.activeElement.id.slice("member-".length).slice(0, 16))`)
	ana.holds(`!document.querySelector(".remove")`)

	teacher.see("#members-online", "2 of 2 online")
	teacher.openTab("#to-team")
	teacher.press("#members tr:last-child .opener", kb.Enter)
	teacher.press(".remove", kb.Enter)
	teacher.press("#confirm .primary", kb.Enter)
	teacher.see("#removals", " removed ana")
	teacher.see("#notices", " removed ana")
	teacher.expectAccessible("a removal")
	teacher.look("admin-removal")
	teacher.openTab("#to-setup")
	teacher.press("#team-hand-out input", " ")
	teacher.see("#team-hand-out-outcome", "Equivalent command")
	teacher.holds("!" + isOffered) // she is alone again, but has the role
}

func TestOnlyTheAdministratorIsOfferedRemoving(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	c := contestant(t, "ana", 3)
	c.Admin = true
	ana := startNode(t, c, nil)
	bo := startNode(t, contestant(t, "bo", 5), []*node.Node{ana})
	startNode(t, contestant(t, "cy", 7), []*node.Node{ana})
	for n, buttons := range map[*node.Node]int{ana: 2, bo: 0} {
		p := openInFront(t, n.WebUILink())
		p.click("#to-team")
		p.see("#members-online", "3 of 3 online")
		p.see("#members", "admin")
		p.eval(`[0, 1, 2].forEach((i) => document.querySelectorAll(".member")[i].click())`)
		p.wait(fmt.Sprintf(`document.querySelectorAll(".member-details").length === 3 && document.querySelectorAll(".remove").length === %d`, buttons))
		p.clean()
	}
}

func TestARemovalAsksAboutOfflineMembers(t *testing.T) {
	t.Setenv("CAUCUS_STATE_DIR", t.TempDir())
	ana := startNode(t, contestant(t, "ana", 3), nil)
	bo := startNode(t, contestant(t, "bo", 5), []*node.Node{ana})
	cy := startNode(t, contestant(t, "cy", 7), []*node.Node{ana})
	p := openInFront(t, ana.WebUILink())
	p.see("#members-online", "3 of 3 online")
	must.NoError(t, bo.Close())
	p.see("#members-online", "2 of 3 online")
	p.openTab("#to-team")
	p.press("#member-"+cy.Members(t.Context()).Self, kb.Enter)
	p.press(".remove", kb.Enter)
	p.press("#confirm [autofocus]", kb.Enter) // cancels
	p.wait(`!document.getElementById("confirm")`)
	p.press(".remove", kb.Enter)
	p.see("#confirm", "Keep the offline members: bo (")
	p.holds(`!document.getElementById("keep-offline").checked`)
	p.expectAccessible("the removal dialog")
	p.look("removal-dialog")
	p.press("#keep-offline", " ")
	p.press("#confirm .primary", kb.Enter)
	p.see("#members-outcome", "cy is removed. bo will get the new join link")
	p.clean()
}
