//go:build full

package web_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// export runs "caucus export" on a table, and returns the path of the file.
func export(t *testing.T, table, name string) string {
	t.Helper()
	programs, _ := programFolder() // newPerson has reported its error
	path := filepath.Join(t.TempDir(), name)
	cmd := exec.Command(filepath.Join(programs, "caucus"), "export", table, "--model", "tree", "--save", path)
	cmd.Env = append(os.Environ(), "CAUCUS_STATE_DIR="+t.TempDir())
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return path
}

func TestALessonWithMailedFiles(t *testing.T) {
	p := newPerson(t)
	p.dropPath(export(t, "../../../ml/dataset/data/flowers/laptop-1.csv", "north.caucus"))
	p.see("#mail-outcome", "the votes of north.caucus")
	p.pressAndChoose("#mail-add", export(t, "../../../ml/dataset/data/flowers/laptop-2.csv", "south.caucus"))
	p.see("#mail-outcome", "the votes of south.caucus")
	p.holds(`!document.querySelector("#uploads button")`) // files in use cannot be deleted

	nextDay(t, p)
	p.openTab("#to-setup")
	p.press(`[aria-label="Remove north.caucus"]`, "\r")
	p.see("#mail-outcome", "no longer votes")
	p.openTab("#to-team")
	p.see("#members", "from a file")
	p.wait(`!/north|offline/.test(document.getElementById("members").innerHTML)`)
	p.press("#members tr:last-child .opener", "\r")
	p.wait(`document.querySelector(".member-details") && !document.querySelector(".member-details button")`) // a file is no member to remove
	p.look("members")

	p.dropPath(export(t, write(t, filepath.Join(t.TempDir(), "ship.csv"), passengers()), "ship.caucus"))
	p.see("#mail-outcome", "does not fit")
	p.clean("net::ERR_", "status of 400")
	p.look("files")
}
