//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

// train gives a new node a table, with the target that the preview suggests.
func (p *person) train(name, rows, target string) {
	p.t.Helper()
	p.see("#welcome", "Use my own data")
	p.dropOn("#welcome", write(p.t, filepath.Join(p.t.TempDir(), name), rows))
	p.wait(hasFocus("#preview-title"))
	p.pick("#preview-label", target)
	p.see("#preview-rows th.predicted", target)
	p.click("#learn")
	p.wait(hasFocus("#data-outcome"))
}

func (p *person) useModel(kind string) {
	p.t.Helper()
	p.click("#to-setup")
	p.pick("#kind", kind)
	p.click("#train")
	p.see("#model-outcome", "Your model is now "+kind)
}

func TestPrivacyShowsTheBoxAndTheSwitchTogether(t *testing.T) {
	p := newPerson(t)
	t.Cleanup(func() { p.eval(`localStorage.clear()`) }) // a later node may get the same port
	const isOn = `document.querySelector("#switch-here input").checked`
	p.ready()
	p.click("#here")
	p.click("#to-privacy")
	p.wait(isOn)
	p.see("#switch-here-state", "this browser only")
	p.see("#in-short", "Do your inputs leave? Not from this browser")
	p.look("here-in-a-browser")

	p.flip("#switch-here")
	p.wait("!" + isOn + ` && !document.getElementById("here").checked`)
	p.see("#in-short", "Do your inputs leave? Yes")

	p.click("#to-ask")
	p.click("#here")
	p.click("#to-privacy")
	p.click("#switch-here-node")
	p.see("#in-short", "Members get no input")
	p.wait(isOn + ` && document.querySelector("#here:checked:disabled") && !document.getElementById("switch-here-node")`)
	p.see("#switch-here-outcome", "--here")

	p.click("#switch-here input")
	p.see("#confirm", "Members then get each input")
	p.keys(kb.Escape)
	p.holds(isOn)
	p.flip("#switch-here")
	p.wait("!" + isOn + ` && document.querySelector("#here:enabled:not(:checked)")`)

	p.click("#whole-sheet > summary")
	p.see("#sheet", "Members of your team")
	p.holds(`!/caucus (set|serve|leave|remove|label)|Which settings/.test(document.getElementById("sheet").textContent)`)
}

func TestSwitchesShowWhatReallyLeaves(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	ana.train("site.csv", siteRows(200, false), "outcome")
	bo.train("site.csv", siteRows(300, false), "outcome")
	ana.see("#data-leaves", "Your rows stay on this machine.")
	ana.copyInvitation("#invite")
	bo.join("#team-join", "bo")

	ana.click("#to-privacy")
	ana.press("#switch-send-rows input", " ")
	ana.see("#confirm", "These columns leave")
	ana.look("switch-asks")
	ana.holds(`!document.querySelector("#switch-send-rows input").checked`)
	ana.agree()
	ana.see("#data-leaves", "Members get the features of up to 1,000 of your rows.\nRows have gone to bo.")
	ana.see("#switch-send-rows-outcome", "--send-rows")
	ana.press("#switch-here input", " ")
	ana.see("#switch-send-rows-state", "No rows are sent")
	ana.see("#team-notes", "No teammate votes")
	ana.wait(`/100%bo.*not asked.*\u2013$/.test(document.querySelector("#members tbody").textContent)`)
	ana.see("#switch-here-outcome", "--here")
	ana.press("#switch-here input", " ")
	ana.see("#confirm", "also get the features of up to 1,000 rows of your table")
	ana.agree()
	ana.wait(`!document.querySelector("#switch-here input").checked && document.querySelector("#switch-here-outcome .same")`)
	ana.press("#switch-send-rows input", " ")
	ana.see("#data-leaves", "No rows leave now. Earlier ones went to bo, who may have kept them.")
	ana.see("#switch-send-rows-outcome", "Equivalent command")

	ana.useModel("knn")
	ana.click("#to-privacy")
	ana.flip("#switch-lend")
	ana.see("#switch-lend-state", "Nothing is lent")
	ana.see("#switch-lend-outcome", "--lend")
	ana.look("lending-knn")
	ana.useModel("tree")
	ana.wait(`document.getElementById("switch-lend-state").textContent === ""`)
	bo.see("#in-short", "passes on what teammates have lent")

	bo.navigate("about:blank")
	bo.stop()
	ana.see("#members-online", "1 of 2")
	ana.click("#to-privacy")
	ana.press("#switch-lend input", " ")
	ana.see("#switch-lend-state", "may still vote for bo")
	ana.see("#in-short", "may still vote for bo")
	ana.look("lent-to-an-offline-member")
	bo.serve(t)
	ana.wait(`!document.querySelector("#switch-lend input").checked && document.getElementById("switch-lend-state").textContent === ""`)
	bo.wait(`!document.getElementById("in-short").textContent.includes("passes on")`)
	ana.see("#in-short", "Members have got what you lent earlier")
}

func TestInvitationListsItsChangesBeforeJoining(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	ana.ready()
	ana.click("#invite")
	ana.wait(hasFocus("#invite-name-field"))
	ana.look("invite-asks-for-a-name")
	ana.keys("ana" + kb.Enter)
	ana.wait(hasFocus("#invite-close") + ` && !document.getElementById("invite-name")`)
	ana.seeTask("ana predicts")
	line := ana.eval(`document.querySelector("#invite-line code").textContent`)

	bo.train("ship.csv", passengers(), "Survived")
	bo.click("#team-join")
	bo.enter("#join-line", line[:len(line)-10]+kb.Enter)
	bo.see("#join-outcome", "incomplete")
	bo.enter("#join-line", strings.Replace(line, "--join", "--here --drop +Fare --groups 20 --join", 1)+kb.Enter)
	for _, change := range []string{"without them: Fare.", "at least 20 rows", "“Predict locally” is turned on"} {
		bo.see("#confirm", change)
	}
	bo.look("invitation-with-restrictions")
	bo.keys(kb.Escape)
	bo.wait(`!document.getElementById("confirm")`)
	bo.holds(`!document.querySelector("#switch-here input").checked && document.getElementById("team-size").textContent === "No teammates yet"`)

	bo.click("#join-now")
	bo.agree()
	bo.see("#team-outcome", "You are in the team")
	bo.wait(`document.querySelector("#switch-here input").checked`)
	bo.see("#team-no-vote", "No teammate can vote on Survived. ana:")
	bo.see("#team-notes", "No teammate can vote on Survived")
	bo.holds(`!document.getElementById("team-ask")`)
	bo.look("joined-with-another-target")

	bo.click("#team-leave")
	bo.agree()
	bo.see("#team-outcome", "You have left the team")
	bo.wait(`!document.querySelector("#team-no-vote *, #team-leave")`)
	ana.see("#team-size", "No teammates yet")
}

func TestRemovedMemberStartsAfresh(t *testing.T) {
	ana, bo := newPerson(t), newPerson(t)
	ana.ready()
	ana.copyInvitation("#invite")
	bo.join("#welcome-join", "bo")
	ana.click("#to-team")
	ana.see("#members-online", "2 of 2")
	ana.click(".member:last-child")
	ana.click(".member-details .remove")
	ana.agree()

	bo.see("#link-outdated", "removed you")
	bo.holds(`!document.body.textContent.includes("You are in the team")`)
	bo.see("#team-size", "No longer in the team")
	bo.see("#members-online", "1 of 1")
	bo.see("#recipients", "Your input stays on this node.")
	bo.holds(`!document.getElementById("team-notes").textContent.includes("caucus invite")`)
	bo.click("#invite")
	bo.see("#invitation", "your invitation does not work")
	bo.holds(`!document.getElementById("invite-line")`)
	bo.click("#invite-afresh")
	bo.agree()
	bo.see("#members-outcome", "You have left the team")
	bo.wait(`!document.getElementById("link-outdated")`)
	bo.copyInvitation("#invite")
	ana.click("#to-setup")
	ana.join("#team-join", "ana")
	bo.see("#members-online", "2 of 2")
}
