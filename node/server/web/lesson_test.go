//go:build full

package web_test

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/chromedp/chromedp/kb"

	"caucus/internal/must"
)

func TestALessonWithATableAndTheKeyboardAlone(t *testing.T) {
	playTableLesson(t, newPerson(t), newPerson(t), newPerson(t))
}

// playTableLesson also runs in Firefox, so its steps need no more than a driver has.
func playTableLesson(t *testing.T, teacher, ana, bo *person) {
	teacher.ready()
	teacher.look("table-1-welcome")
	teacher.press("#welcome-data", kb.Enter)
	teacher.look("table-2-my-node")
	teacher.pressAndChoose("#data-table", write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()))
	teacher.wait(hasFocus("#preview-title"))
	teacher.see("#preview-rows tbody", "Passenger 1")
	teacher.see("#preview-stays", "sends no row")
	teacher.arrowTo("#preview-label", "Survived")
	teacher.see("#preview-rows th.predicted", "Survived")
	teacher.press(`[aria-label="Use Boat"]`, " ") // the column Boat leaks who survived
	teacher.see("#preview-rows th.dropped", "Boat")
	teacher.wait(hasFocus(`[aria-label="Use Boat"]:not(:checked)`))
	teacher.wait(`document.querySelector('th.unused [aria-label="Use Name"]:checked').checkVisibility()`)
	teacher.look("table-3-first-rows")
	teacher.press("#learn", kb.Enter)
	teacher.seeTask("predicts Survived")
	teacher.wait(hasFocus("#data-outcome"))
	teacher.see("#data-outcome code", "--drop Boat")
	teacher.see("#model-about", "accuracy")
	teacher.see("#data-notes .notes", "Name")
	teacher.look("table-4-learnt")

	teacher.flip("#team-hand-out")
	teacher.wait(hasFocus("#team-hand-out-invite"))
	teacher.see("#team-hand-out-outcome code", "--hand-out")
	teacher.wait(`!document.getElementById("data-now").textContent.includes("stay on this machine")`)
	teacher.look("table-5-handed-out")
	teacher.copyInvitation("#team-hand-out-invite")

	for name, student := range map[string]*person{"ana": ana, "bo": bo} {
		student.join("#welcome-join", name)
		student.seeTask(name + " predicts Survived")
		student.wait(hasFocus("#data-outcome"))
		student.see("#data-outcome", "has arrived")
	}
	ana.see("#model-place", "Rank 1 of 3") // all have the same model
	ana.look("table-6-joined")
	teacher.openTab("#to-test")
	teacher.wait(boardHas("ana", "auto"))

	ana.arrowTo("#kind", "tree")
	ana.press("#param-max_depth", "1"+kb.Enter) // too simple for these passengers
	ana.see("#model-outcome code", "--params max_depth=1")
	ana.see("#model-place", "Rank 3 of 3")
	ana.look("table-7-other-model")
	teacher.wait(boardHas("ana", "tree"))
	teacher.see("#references", "Ensemble of 3")
	teacher.look("table-8-board")

	bo.openTab("#to-privacy")
	bo.flip("#switch-lend")
	bo.see("#switch-lend-outcome code", "--lend")
	bo.wait(hasFocus("#switch-lend input:checked"))
	bo.see("#in-short", "members get a copy")
	bo.holds(`document.querySelectorAll("#in-short p").length === 5 && !document.getElementById("sheet").checkVisibility()`)
	bo.look("table-9-switches")
	bo.press("#whole-sheet > summary", kb.Enter)
	bo.wait(`document.getElementById("sheet").innerText.includes("Each member gets a copy of your model")`)
	bo.look("table-10-whole-sheet")

	nextDay(t, teacher, ana, bo)
	teacher.wait(`document.querySelector("#switch-hand-out input")?.checked`)
	teacher.see("#data-now", "ship.csv")
	ana.seeTask("ana predicts Survived")
	ana.wait(`document.getElementById("param-max_depth")?.value === "1"`)
	bo.seeTask("bo predicts Survived")
	bo.wait(`document.querySelector("#switch-lend input")?.checked`)
	ana.see("#model-place", "Rank 3 of 3")
}

func TestALessonWithPicturesAndTheKeyboardAlone(t *testing.T) {
	teacher, ana, bo := newPerson(t), newPerson(t), newPerson(t)
	for i, p := range []*person{teacher, ana, bo} {
		p.press("#welcome-data", kb.Enter)
		p.pressAndChoose("#data-folder", skies(t, "photos", 10, 2*i))
		p.wait(hasFocus("#preview-title"))
		p.see("#preview-pictures", "night10")
		p.look("pictures-1-labels")
		p.press("#learn", kb.Enter)
		p.seeTask("predicts label")
		p.wait(hasFocus("#data-outcome"))
	}
	teacher.pressAndChoose("#own-test-folder", skies(t, "exam", 10, 7))
	teacher.agree()
	teacher.see("#test-outcome code", "--test")
	teacher.see("#uploads", "exam")
	teacher.look("pictures-2-test")
	teacher.copyInvitation("#team-invite")

	for name, student := range map[string]*person{"ana": ana, "bo": bo} {
		student.join("#team-join", name)
		student.see("#team-outcome", "You are in the team")
		student.see("#team-self", name)
		student.see("#data-now", "stay on this machine")
	}
	ana.see("#model-place", "of 3")
	ana.look("pictures-3-joined")
	teacher.openTab("#to-test")
	ana.arrowTo("#kind", "knn")
	ana.press("#param-n_neighbors", "3"+kb.Enter)
	ana.see("#model-place", "knn")
	teacher.wait(boardHas("ana", "knn"))
	teacher.see("#references", "Ensemble of 3")
	teacher.see("#references .always", "50%")
	teacher.look("pictures-4-board")

	nextDay(t, teacher, ana, bo)
	teacher.see("#test-now", "exam")
	ana.seeTask("ana predicts label")
	ana.wait(`document.getElementById("param-n_neighbors")?.value === "3"`)
	bo.seeTask("bo predicts label")
	bo.see("#model-place", "of 3")
}

// copyInvitation presses a button that copies the line, and closes what it opens.
func (p *person) copyInvitation(button string) {
	p.t.Helper()
	p.press(button, kb.Enter)
	p.see("#invite-line button", "Copied")
	p.press("#invite-close", kb.Enter)
}

// join pastes the line that was copied.
func (p *person) join(button, name string) {
	p.t.Helper()
	p.press(button, kb.Enter)
	p.wait(hasFocus("#join-line"))
	p.pasteHere()
	p.press("#join-name", name)
	p.look("join-as-" + name)
	p.keys(kb.Enter)
}

// boardHas is JavaScript: the leaderboard shows a member with this model.
func boardHas(name, model string) string {
	return fmt.Sprintf(`[...document.querySelectorAll("#ranking li")].some(({innerText}) => innerText.includes(%q) && innerText.includes(%q))`, name, model)
}

// passengers makes up a table in which women survive unless they are in the third class, and so do children.
func passengers() string {
	random := rand.New(rand.NewPCG(1, 1))
	var table strings.Builder
	table.WriteString("Name,Survived,Pclass,Sex,Age,Fare,Boat,Embarked\n")
	for i := range 300 {
		class, sex, age := 1+random.IntN(3), []string{"female", "male"}[random.IntN(2)], 1+random.IntN(60)
		survived, boat := 0, "none"
		if (sex == "female" && class < 3 || age < 15) != (random.IntN(20) == 0) {
			survived, boat = 1, "ABCD"[i%4:][:1]
		}
		fmt.Fprintf(&table, "Passenger %d,%d,%d,%s,%d,%.2f,%s,%c\n", i+1, survived, class, sex, age, (10+80*random.Float64())/float64(class), boat, "SCQ"[random.IntN(3)])
	}
	return table.String()
}

// skies makes a folder with equal numbers of dark and light pictures. shift brightens all of them.
func skies(t *testing.T, name string, count, shift int) string {
	folder := filepath.Join(t.TempDir(), name)
	for i := range count {
		write(t, filepath.Join(folder, "night", fmt.Sprint(i, ".png")), shade(t, uint8(shift+i*80/count), 40))
		write(t, filepath.Join(folder, "day", fmt.Sprint(i, ".png")), shade(t, uint8(shift+160+i*80/count), 40))
	}
	return folder
}

func write(t *testing.T, path, content string) string {
	t.Helper()
	must.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
	return must.WriteFile(t, path, content)
}
