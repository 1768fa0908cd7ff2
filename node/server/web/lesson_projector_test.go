//go:build full

package web_test

import (
	"path/filepath"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestALessonOnTheProjectorWithTheKeyboardAlone(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.ready()
	teacher.see("#welcome", "into one ensemble prediction")
	teacher.look("projector-1-welcome")
	teacher.press("#welcome-data", kb.Enter)
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.arrowTo("#preview-label", "Fare")
	teacher.see("#preview-rows th.predicted", "Fare")
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Fare")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.see("#team-name.asks", "What is your name?")
	teacher.look("projector-2-asked")
	teacher.copyInvitation("#team-hand-out-invite")
	ana.join("#welcome-join", "ana")
	ana.seeTask("ana predicts Fare")

	teacher.openTab("#to-test")
	teacher.see("#references", "Ensemble of 2")
	teacher.see("#references", "Baseline (always 27.04)")
	teacher.press("#board-name-field", "Ms Rivera?"+kb.Enter)
	teacher.see("#board-name-outcome", "cannot be the name")
	teacher.look("projector-3-unnamed")
	teacher.keys(kb.Backspace + kb.Enter)
	teacher.see("#board-title", "Ms Rivera’s hidden test")
	teacher.wait(hasFocus("#to-test") + ` && !document.getElementById("board-name")`)
	teacher.openTab("#to-setup")
	teacher.press("#team-name-field", "Dr Rivera"+kb.Enter)
	teacher.see("#team-name-outcome", "see you as Dr Rivera")
	ana.see("#my-data .headline", "Table from Dr Rivera")
	ana.openTab("#to-test")
	ana.see("#board-title", "Dr Rivera’s hidden test")

	teacher.openTab("#to-test")
	teacher.see("#ranking", "Dr Rivera")
	teacher.holds(`!document.getElementById("scores").open`)
	teacher.press("#full-screen", kb.Enter)
	teacher.wait(`document.fullscreenElement?.id === "board" && ` + onScreen("#references .together"))
	teacher.look("projector-4-full-screen")
}
