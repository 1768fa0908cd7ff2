//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestATableThatIsHandedOutLaterArrives(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.ready()
	teacher.copyInvitation("#invite")
	ana.join("#welcome-join", "ana")
	ana.see("#data-outcome", "No table was handed out")

	handOut := func(name, rows string) {
		teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), name), rows))
		teacher.wait(hasFocus("#preview-title"))
		teacher.arrowTo("#preview-label", "Survived")
		teacher.see("#preview-rows th.predicted", "Survived")
		teacher.press("#learn", kb.Enter)
	}
	teacher.press("#welcome-data", kb.Enter)
	handOut("ship.csv", passengers())
	teacher.press("#confirm .primary", kb.Enter) // ana has the flowers
	teacher.seeAfterReload("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.press("#team-hand-out input", " ")
	ana.seeAfterReload("ana predicts Survived")
	ana.see("#data-outcome", "has arrived")

	// Another one would change her model, so she is asked.
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.press("#data-other", kb.Enter)
	handOut("more.csv", passengers()+strings.Repeat("Late,0,3,male,33,9.50,none,S\n", 2))
	teacher.see("#data-now", "more.csv")
	teacher.press("#team-hand-out input", " ")
	ana.see("#new-table", "hands out another table")
	ana.look("new-table")
	ana.press("#take-table", kb.Enter)
	ana.wait(`document.getElementById("new-table")?.hidden`)
	ana.see("#model-place", "of 2")
}
