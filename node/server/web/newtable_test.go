//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestHandedOutTableAndItsCorrectionReachMember(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.ready()
	teacher.copyInvitation("#invite")
	ana.join("#welcome-join", "ana")
	ana.see("#data-outcome", "No table was handed out")

	upload := func(name, rows string) {
		teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), name), rows))
		teacher.wait(hasFocus("#preview-title"))
	}
	teacher.press("#welcome-data", kb.Enter)
	upload("ship.csv", strings.Replace(passengers(), ",1,3,", ",0,3,", 10)) // with ten wrong labels
	teacher.arrowTo("#preview-label", "Survived")
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.press("#learn", kb.Enter)
	teacher.press("#confirm .primary", kb.Enter) // ana has the flowers
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.flip("#team-hand-out")
	ana.seeTask("ana predicts Survived")
	ana.see("#data-outcome", "has arrived")

	ana.see("#try-1 td:nth-child(4)", "%")
	ana.arrowTo("#kind", "tree")
	ana.press("#param-max_depth", "1"+kb.Enter)
	ana.see("#try-2 td:nth-child(4)", "%")

	// An unrelated file is not handed out by default.
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.press("#data-other", kb.Enter)
	upload("pupils.csv", "Pupil,Grade,Survived\n"+strings.Repeat("Eva,1,0\nMax,2,1\n", 20))
	teacher.see("#learn", "stop the hidden test")
	teacher.press("#preview .cancel", kb.Enter)

	// A corrected one is, and both see what has changed.
	teacher.press("#data-other", kb.Enter)
	upload("ship.csv", passengers()+strings.Repeat("Late,0,3,male,33,9.50,none,S\n", 2))
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.see("#learn", "keep the hidden test")
	teacher.look("corrected-table")
	teacher.press("#learn", kb.Enter)
	teacher.wait(`/Training table: 2 rows added, \d labels changed. Hidden test: \d labels? changed/.test(document.getElementById("data-outcome").textContent)`)
	teacher.look("corrected-table-summary")
	ana.wait(`/changed the table: 2 rows added, \d labels changed\. Your/.test(document.getElementById("new-table").textContent)`)
	ana.see("#try-1", "outdated")
	ana.see("#tries-hint", "not comparable")
	ana.wait(`!document.getElementById("tries").textContent.includes("best")`)
	ana.look("new-table")
	ana.press("#take-table", kb.Enter)
	ana.wait(`!document.getElementById("new-table")`)
	ana.see("#model-place", "of 2")
	ana.see("#try-2 td:nth-child(4)", "%")
	ana.press("#back-1", kb.Enter)
	ana.wait(`document.querySelector("#tries .pill.good").textContent === "tied best"`) // both score 100%, and neither is outdated
}
