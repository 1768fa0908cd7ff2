package cli

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
)

func TestDragAndDropOfTableReusesItsNode(t *testing.T) {
	t.Parallel()
	l := newLaptop(t)
	wantFromClick := func(words string, dropped ...string) {
		t.Helper()
		click := exec.Command("clicked", dropped...)
		click.Env = l.env
		if reported, _ := click.CombinedOutput(); !strings.Contains(string(reported), words) {
			t.Errorf("want %q, got:\n%s", words, reported)
		}
	}
	table, moved := filepath.Join(l.home, "ship.csv"), filepath.Join(l.home, "moved.csv")
	must.WriteFile(l, table, ship(50))
	id := l.start("clicked", table).members().Members[0].ID
	wantFromClick("Browser: "+l.url, table)

	l.kill()
	must.NoError(l, os.Rename(table, moved))
	wantFromClick("Drop your table")
	if l.start("clicked", moved).members().Members[0].ID != id {
		t.Error("the moved table starts another node")
	}
}
