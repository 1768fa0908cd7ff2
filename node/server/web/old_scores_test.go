//go:build full

package web_test

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
)

func TestNewCompetitionKeepsOldScoresDownloadable(t *testing.T) {
	teacher := newPerson(t)
	teacher.ready()
	teacher.press("#welcome-data", kb.Enter)
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.arrowTo("#preview-label", "Survived")
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))

	teacher.press("#data-other", kb.Enter)
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "more.csv"), passengers()+"Late,0,3,male,33,9.50,none,S\n"))
	teacher.wait(hasFocus("#preview-title"))
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.see("#preview-stays", "Members get the ticked columns of this table")
	teacher.look("hand-out-another-file")
	teacher.press("#learn", kb.Enter)
	teacher.see("#data-notes", "gets 211 rows")
	teacher.press("#team-hand-out input", " ")
	teacher.see("#team-hand-out-outcome", "Equivalent command")
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))

	teacher.press("#new-contest", kb.Enter)
	teacher.see("#confirm", "Members may have seen 90 of these")
	teacher.look("new-contest")
	teacher.press("#confirm .primary", kb.Enter)
	teacher.see("#test-outcome", "A new competition has started")

	teacher.click("#to-test")
	teacher.see("#unranked", "may have been trained on the test")
	teacher.see("#marks-list", "Test 2 · more.csv · running")
	teacher.look("marks")
	if marks := teacher.download("#marks-1-csv", "marks-1.csv"); !strings.Contains(marks, "the teacher's model may have been trained on") {
		t.Errorf("the marks are %q", marks)
	}
}
