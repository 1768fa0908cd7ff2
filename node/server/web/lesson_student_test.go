//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestALessonOfTriesWithTheKeyboardAlone(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.learnPassengers("Survived")
	teacher.see("#model-about", "To train without Boat, open") // the column Boat
	teacher.see("#model-now .warn", "Suspected leakage: with only Boat")
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.press("#team-name-field", "teacher"+kb.Enter)
	teacher.see("#team-self", "teacher")
	teacher.copyInvitation("#team-hand-out-invite")

	ana.learnPassengers("Embarked")
	ana.join("#team-join", "ana")
	ana.see("#model-place", "No rank yet")
	ana.look("tries-1-own-table")
	ana.see("#model-take", "Use that table")
	ana.openTab("#to-test")
	ana.see("#board-offer", "No rank yet")
	ana.holds(`!document.getElementById("scores").open`)
	ana.look("tries-1-own-table-board")
	ana.press("#board-take", kb.Enter)
	ana.seeTask("ana predicts Survived")
	ana.see("#taken-rows tbody", "Passenger")
	ana.see("#try-1 td:nth-child(4)", "100%")
	ana.look("tries-2-start")
	if saved := ana.savedBy(func() { ana.press("#data-save", kb.Enter) }, "table.csv"); strings.Count(saved, "Passenger") != 210 {
		t.Errorf("she should have 210 of 300 rows:\n%s", saved)
	}

	ana.press("#columns-all", kb.Enter)
	ana.press("#train", kb.Enter)
	ana.see("#model-outcome", "Tick at least one")
	ana.press(`#columns [value="Sex"]`, " ")
	ana.press(`#columns [value="Age"]`, " ")
	ana.arrowTo("#kind", "boost")
	ana.see("#params", "Shrinkage of each tree")
	ana.press("#train", kb.Enter)
	ana.see("#model-place", "Rank 2 of 2")
	ana.press("#param-max_iter", "3"+kb.Enter)
	ana.see("#try-3", "max_iter=3 · only Sex, Age")
	ana.see("#tries-hint", "Submission 1 scored better")
	ana.look("tries-3-worse")

	nextDay(t, ana)
	ana.openTab("#to-setup")
	ana.see("#columns-count", "2 of 6")
	ana.press("#back-1", kb.Enter)
	ana.wait(hasFocus("#tries-outcome"))
	ana.see("#model-place", "Rank 1 of 2")
	ana.see("#columns-count", "6 of 6")
	ana.see("#try-1", "In use")
	ana.look("tries-4-back")
	teacher.openTab("#to-test")
	teacher.wait(boardHas("ana", "auto") + "&&" + boardHas("ana", "3 submissions"))
}

func (p *person) learnPassengers(label string) {
	p.t.Helper()
	p.press("#welcome-data", kb.Enter)
	p.pressAndChoose("#data-table", write(p.t, filepath.Join(p.t.TempDir(), "ship.csv"), passengers()))
	p.wait(hasFocus("#preview-title"))
	p.arrowTo("#preview-label", label)
	p.see("#preview-rows th.predicted", label)
	p.press("#learn", kb.Enter)
	p.seeTask("predicts " + label)
	p.wait(hasFocus("#data-outcome"))
}
