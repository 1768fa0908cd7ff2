//go:build full

package web_test

import (
	"cmp"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"
	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

func TestDroppedFilesBecomeTrainingOrTestData(t *testing.T) {
	p := newPerson(t)
	p.see("#welcome", "Use my own data")
	folder := skies(t, "photos", 120, 0) // a browser lists 100 files at a time
	write(t, filepath.Join(folder, ".DS_Store"), "not a picture")
	p.dropOn("#welcome", folder)
	p.see("#preview-count", "240 images")
	p.dropOn("#preview", filepath.Join(folder, "day"), filepath.Join(folder, "night"))
	p.see("#preview-title", "pictures")
	p.see("#preview-pictures", "day120")

	const evil = "<img src=x onerror=alert(1)>, or not"
	table := strings.Replace(passengers(), "Fare", `"`+evil+`"`, 1)
	p.dropOn("#preview", write(t, filepath.Join(t.TempDir(), "100% #1 ship?.csv"), table))
	p.see("#data-outcome", "not a valid file name")
	p.dropOn("#my-data", write(t, filepath.Join(t.TempDir(), "100% #1 ship.csv"), table))
	p.see("#preview-rows", evil)
	p.press("#keep-5", " ")
	p.see("#preview-rows th.dropped", evil)
	p.click("#learn")
	p.seeTask("predicts Survived")
	p.holds(`!document.getElementById("fields").textContent.includes("onerror")`)

	p.wait(hasFocus("#data-outcome"))
	p.dropOn("#my-test", write(t, filepath.Join(t.TempDir(), "exam.csv"), table))
	p.see("#confirm", "Make exam.csv the hidden test?Its rows or images go to the members.")
	p.holds(`!document.getElementById("test-now").textContent.includes("exam.csv")`)
	p.click("#confirm .primary")
	p.see("#test-now", "exam.csv")
	p.see("#data-now", "100% #1 ship.csv")
	p.see("#uploads li:last-child", "kB")
	p.press(`[aria-label="Delete pictures"]`, kb.Enter)
	p.see("#data-outcome", "pictures is deleted")
	p.wait(`((ids) => new Set(ids).size === ids.length)(Array.from(document.querySelectorAll("[id]"), ({id}) => id))`)
	p.wait(`document.querySelectorAll("#uploads li").length === 3 && document.querySelectorAll("#uploads button").length === 2`)
}

func TestARefusedChangeSaysWhyAndChangesNothing(t *testing.T) {
	p := newPerson(t)
	p.click("#welcome-join")
	p.enter("#join-line", "hello"+kb.Enter)
	p.see("#join-outcome .bad", "hello")
	p.look("refused-1-join")
	p.keys(kb.Escape)
	p.wait(hasFocus("#welcome-join"))

	p.openTab("#to-setup")
	p.press("#param-n_neighbors", "many"+kb.Enter)
	p.see("#model-outcome .bad", "n_neighbors")
	p.wait(hasFocus("#param-n_neighbors") + ` && document.activeElement.value === "many"`)
	p.dropOn("#my-data", write(t, filepath.Join(t.TempDir(), "short.csv"), "size,kind\n1,\n2,\n3,\n"))
	p.arrowTo("#preview-label", "kind")
	p.see("#preview-problem .bad", "kind")
	p.look("refused-2-table")

	p.openTab("#to-privacy")
	p.flip("#switch-hand-out")
	p.see("#switch-hand-out-outcome .bad", "table of your own")
	p.wait(hasFocus("#switch-hand-out input:not(:checked)"))
	p.look("refused-3-switch")
}

func TestWideRegressionTableIsPreviewedAndTrained(t *testing.T) {
	table := "name"
	for j := range 30 {
		table += fmt.Sprint(",column", j)
	}
	table += ",price\n"
	for i := range 60 {
		table += fmt.Sprintf("House %d%s,%d.5\n", i, strings.Repeat(fmt.Sprint(",", i%17), 30), 1000+i%17*50+i)
	}
	p := newPerson(t)
	p.see("#welcome", "Use my own data")
	p.dropOn("#welcome", write(t, filepath.Join(t.TempDir(), "wide.csv"), table))
	p.wait(hasFocus("#preview-title"))
	p.wait(`["th:first-child", "th.predicted"].every((head) => { // both ends are in sight
		const {left, right} = document.querySelector("#preview-rows " + head).getBoundingClientRect();
		return left >= 0 && right <= innerWidth;
	})`)
	p.look("wide-first-rows")
	p.click("#learn")
	p.seeTask("predicts price")
	p.wait(hasFocus("#data-outcome"))
	p.wait(`document.querySelector("#kind [value=bayes]").disabled`)
	p.arrowTo("#kind", "boost")
	p.press("#param-learning_rate", "0,05"+kb.Enter)
	p.see("#model-outcome code", "learning_rate=0.05")
}

func TestAnotherTableAsksFirstAndIsNotHandedOut(t *testing.T) {
	teacher, ana := newPerson(t), newPerson(t)
	teacher.see("#welcome", "Use my own data")
	teacher.dropOn("#welcome", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.click("#learn")
	teacher.seeTask("predicts Survived")
	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.see("#invite-line", "caucus serve --join") // the line for a class comes a moment later, and resets "Copied"
	teacher.copyInvitation("#team-hand-out-invite")
	ana.join("#welcome-join", "ana")
	teacher.wait(`document.querySelectorAll("#members tbody tr").length === 2`)

	teacher.dropOn("#my-data", write(t, filepath.Join(t.TempDir(), "secret.csv"), "pay,kind\n"+strings.Repeat("1,low\n2,low\n8,high\n9,high\n", 10)))
	teacher.see("#preview-stays", "sends no row")
	teacher.press("#learn", kb.Enter)
	teacher.see("#confirm", "ana")
	teacher.look("refused-4-question")
	teacher.keys(kb.Enter) // the safe answer has the focus
	teacher.wait(`!document.getElementById("confirm") && ` + hasFocus("#learn"))
	teacher.see("#data-now", "ship.csv")

	teacher.keys(kb.Enter)
	teacher.press("#confirm .primary", kb.Enter)
	teacher.seeTask("predicts kind")
	// The recipients are sorted by their ids, and ana's is random.
	const recipients = "ana and holders of the join link|holders of the join link and ana"
	teacher.wait(`/No rows leave now. Earlier ones went to (` + recipients + `),/.test(document.getElementById("data-now").textContent)`)
	teacher.wait(`!document.querySelector("#switch-hand-out input").checked`)
}

func TestANodeThatCannotBeChangedSaysWhy(t *testing.T) {
	p := open(t, startNodes(t, dataset.Iris(), 1)[0].WebUILink())
	p.click("#to-setup")
	p.see("#setup-tab", "Another program started this node")
	p.wait(`document.getElementById("in-short") && !document.querySelector("#welcome, #switches")`)
	p.clean()
}

// workbook returns an Excel file in which each sheet has the last column Embarked.
func workbook(t *testing.T, sheets ...string) string {
	t.Helper()
	book := excelize.NewFile()
	for _, sheet := range sheets {
		_, err := book.NewSheet(sheet)
		err = cmp.Or(err, book.SetSheetRow(sheet, "A1", &[]string{"Sex", "size in " + sheet, "Embarked"}))
		for i := range 40 {
			err = cmp.Or(err, book.SetSheetRow(sheet, fmt.Sprint("A", i+2), &[]int{i % 2, i % 7, i % 3}))
		}
		must.NoError(t, err)
	}
	file, err := book.WriteToBuffer()
	must.NoError(t, err)
	return file.String()
}

func TestDroppedColumnsAndTargetCarryOverToNewFile(t *testing.T) {
	p := newPerson(t)
	upload := func(button, name, rows string) {
		p.press(button, kb.Enter)
		p.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), name), rows))
		p.wait(hasFocus("#preview-title"))
	}
	train := func(target string) {
		p.pick("#preview-label", target)
		p.see("#preview-rows th.predicted", target)
		p.press("#learn", kb.Enter)
		p.seeTask("predicts " + target)
		p.wait(hasFocus("#data-outcome"))
	}
	const private = "Fare, tax and tip" // --drop also takes this for a list
	const isFeature = `document.getElementById("fields").textContent.includes("Fare")`
	ship := strings.Replace(passengers(), "Fare", `"`+private+`"`, 1)

	upload("#welcome-data", "ship.csv", ship)
	p.press("#keep-5", " ")
	p.press(`[aria-label="Use Embarked"]`, " ")
	train("Sex")
	upload("#data-other", "ship.csv", ship)
	p.see("#preview-title", "ship-2.csv")
	p.see("#preview-rows th.dropped", private)
	p.see("#preview-rows th.predicted", "Sex")
	p.press("#preview .cancel", kb.Enter)

	upload("#data-other", "ports.csv", "size,deck,Embarked\n"+strings.Repeat("1,low,S\n2,low,C\n8,high,S\n9,high,C\n", 10))
	p.see("#preview-rows th.dropped", "Embarked") // as the last column, it would be the guessed target
	p.press("#preview .cancel", kb.Enter)

	// Another sheet does not make a dropped column the target.
	upload("#data-other", "years.xlsx", workbook(t, "Sheet1", "2026"))
	p.see("#preview-rows th.dropped", "Embarked")
	p.click("#preview details summary")
	p.press("#preview-sheet", "2026"+kb.Tab)
	p.see("#preview-rows", "size in 2026")
	p.see("#preview-rows th.dropped", "Embarked")
	p.see("#preview-rows th.predicted", "Sex")
	p.press("#preview .cancel", kb.Enter)

	// The column stays dropped after a table that lacks it, and after being the target for a moment.
	upload("#data-other", "pay.csv", "pay,kind\n"+strings.Repeat("1,low\n2,low\n8,high\n9,high\n", 10))
	train("kind")
	upload("#data-other", "ship.csv", ship)
	p.see("#preview-rows th.dropped", private)
	p.look("dropped-before")
	p.pick("#preview-label", private)
	train("Sex")
	p.holds("!" + isFeature)

	p.press("#data-edit", kb.Enter)
	p.wait(hasFocus("#preview-title"))
	p.press("#keep-5", " ")
	train("Survived")
	p.holds(isFeature)
}

func TestPrivacyTogglesReflectCurrentSettings(t *testing.T) {
	t.Setenv("CAUCUS_TUNNEL", "127.0.0.1:1") // nobody listens there
	p := newPerson(t)
	p.ready()
	p.openTab("#to-privacy")
	p.see("#switch-tunnel-state", "The tunnel is not open")

	p.eval(`void import("./store/api.js").then(({ patch }) => patch("/settings", { "members-only": true }))`) // simulate a change from another window
	p.wait(`document.querySelector("#switch-members-only input").checked`)
}
