package split

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"caucus/internal/must"
)

// Gob matches fields by name, and silently leaves a renamed one empty. So the next tests check the fields that are set
// in the files of release 0.10.0.
const storedNodes = "../../../../tests/testdata/0.10.0/state/nodes"

// A storedField has the value that was read, and how it should print.
type storedField struct {
	name string
	got  any
	want string
}

func checkFields(t *testing.T, fields []storedField) {
	t.Helper()
	for _, f := range fields {
		if got := fmt.Sprint(f.got); got != f.want {
			t.Errorf("%s is %s, want %s", f.name, got, f.want)
		}
	}
}

// storedState decodes only the gob file, since Peek can restore Sent from another one.
func storedState(t *testing.T, node string, tests int) State {
	t.Helper()
	file, err := os.ReadFile(filepath.Join(storedNodes, node, StateFile))
	must.NoError(t, err)
	s, err := decode(file)
	if err != nil || len(s.Tables) != 1 || len(s.Tests) != tests {
		t.Fatalf("%s has %d tables and %d tests: %v", node, len(s.Tables), len(s.Tests), err)
	}
	return s
}

func TestStoredStateKeepsItsFields(t *testing.T) {
	s := storedState(t, "tutor", 2)
	drawn, separate := s.Tests[0], s.Tests[1]
	if separate.Cells == nil {
		t.Fatal("the cells of the test file are lost")
	}
	checkFields(t, []storedField{
		{"Dropped", s.Dropped, "[grower]"},
		{"Agreed", len(s.Agreed), "2"},
		{"File", s.File, "/tmp/apiary/course.csv"},
		{"Columns", s.Columns, "[id height water soil blooms]"},
		{"HandsOut", s.HandsOut, "true"},
		{"Digest", s.Digest, "45c578a9230f10cb13a3b8c0"},
		{"Offers", s.Offers, "2"},
		{"Sent", s.Sent, "1"},
		{"Key", drawn.Key, "17800163872756129887"},
		{"Board", drawn.Board, "board-f706e2bba35ee05f.json"},
		{"Target", drawn.Target, "height"},
		{"IsNumber", drawn.IsNumber, "true"},
		{"Rows", drawn.Rows, "36"},
		{"Began", drawn.Began.Year(), "2027"},
		{"Note", separate.Note != "", "true"},
		{"Source", separate.Source, "exam.csv"},
		{"Cells", len(separate.Cells.Rows), "20"},
		{"Answer", separate.Answer, "height"},
	})
}

func TestStoredTableKeepsItsFields(t *testing.T) {
	table := storedState(t, "tutor", 2).Tables[0]
	count := func(passes func(row) bool) int { return len(table.indexes(passes)) }
	running := storedState(t, "teacher", 1).Tables[0]
	checkFields(t, []storedField{
		{"Names", table.Names, "[id grower height water soil blooms]"},
		{"Counters", running.Counters, "[id]"},
		{"Drawn", len(running.Drawn), "36"},
		{"Targets", table.Targets, "[height]"},
		{"Dropped", table.Dropped, "[grower]"},
		{"ID", count(func(r row) bool { return r.ID != 0 }), "120"},
		{"hidden rows", len(running.indexes(row.isHidden)), "36"},
		{"withheld rows", count(row.isWithheld), "36"},
		{"Offer", count(func(r row) bool { return r.Offer == 1 }), "84"},
		{"Position", count(func(r row) bool { return r.Position > 0 }), "84"},
		{"IsAbsent", count(func(r row) bool { return r.IsAbsent }), "3"},
		{"IsLearnt", count(func(r row) bool { return r.IsLearnt }), "120"},
		{"WasHidden", count(func(r row) bool { return r.WasHidden }), "36"},
	})
}
