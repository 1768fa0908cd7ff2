//go:build full

package web_test

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestARemovedTeacherIsToldHowToRejoin(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.ready()
	teacher.press("#welcome-data", kb.Enter)
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.arrowTo("#preview-label", "Survived")
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.press("#team-admin", " ") // without an administrator, any member can remove her
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.copyInvitation("#invite")
	ana.join("#welcome-join", "ana")
	ana.seeTask("ana predicts Survived")

	const members, buttons = `document.querySelectorAll("#members .state.is-on").length`, `document.querySelectorAll("#members .remove").length`
	for _, p := range []*person{teacher, ana} {
		p.click("#to-team")
		p.wait(members + ` === 2`)
		p.eval(`document.querySelector("#members tbody tr:last-child").click()`)
		p.see(".member-details", "URL")
	}
	teacher.wait(members + ` === 2 && ` + buttons + ` === 1`)
	ana.wait(members + ` === 2 && ` + buttons + ` === 0`)

	// The route still removes her.
	ana.eval(`(() => {
		const headers = { Authorization: "Bearer " + sessionStorage.getItem("password") };
		fetch("/members", { headers }).then((reply) => reply.json()).then((team) => fetch("/members/" + team.teacher + "/remove", { method: "POST", headers }));
		return "";
	})()`)
	teacher.click("#to-team")
	teacher.wait(`document.getElementById("link-outdated")`)
	teacher.holds(`!document.body.innerText.includes("No problems found")`)
	teacher.look("removed-teacher")
	ana.see("#removals", "ana removed ")

	ana.wait(members + ` === 1`)
	ana.copyInvitation("#invite")
	teacher.press("#rejoin", kb.Enter)
	teacher.wait(hasFocus("#join-line"))
	teacher.pasteHere()
	teacher.keys(kb.Enter)
	teacher.wait(`!document.getElementById("link-outdated")`)
	ana.wait(members + ` === 2 && ` + buttons + ` === 0`)
}
