package migrate

import (
	"bytes"
	"encoding/gob"
	"errors"
	"io/fs"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"caucus/node/addon/hiddentest/split"
)

// convertHiddenTest builds a split.State from the files of 0.6.0, if there are any:
//
//	last.json    what the user agreed to share, if the last start had --hand-out
//	DIGEST.csv   the latest training table given to students
//	DIGEST.rows  for each table that a student has fetched, its cells and which rows were kept back as the test
//	board-*.json the leaderboard of each hidden test
//
// That release drew the test at each start, but saved it only when a student fetched the table. So it is provisional.
func convertHiddenTest(f *folder) {
	if _, err := os.Stat(f.Path(split.StateFile)); !errors.Is(err, fs.ErrNotExist) {
		return
	}
	var s split.State
	var last struct {
		Content string   `json:"content"`
		HasTest bool     `json:"has_test"`
		Dropped []string `json:"dropped"`
	}
	if f.readJSON(path.Join(split.Dir, "last.json"), &last) {
		s.HandsOut = true
		s.Dropped = last.Dropped
		s.Provisional = split.Terms(last.Content, last.HasTest)
		s.Agreed = []string{s.Provisional}
	}
	for _, file := range f.byAge("*.rows") {
		table, err := f.readHandedOut(file)
		if err != nil {
			f.fail(split.StateFile, split.Unreadable(f.Path(file), err))
			return
		}
		s.AddTable(table.Names, table.Cells, table.Hidden)
	}
	if !s.HandsOut && s.Tables != nil {
		s.MarkTrainedOn(s.Tables[len(s.Tables)-1].Names)
	}
	for _, file := range f.byAge("board-*.json") {
		s.Tests = append(s.Tests, split.SavedTest{Board: path.Base(file), Began: f.modified(file)})
	}
	if !s.IsEmpty() {
		f.write(split.StateFile, s.Encode())
	}
}

// handedOut is the content of DIGEST.rows.
type handedOut struct {
	Names  []string
	Cells  [][]uint32
	Hidden []bool
}

func (f *folder) readHandedOut(file string) (table handedOut, err error) {
	text, err := f.ReadFile(file)
	if err != nil {
		return table, err
	}
	if err := gob.NewDecoder(bytes.NewReader(text)).Decode(&table); err != nil {
		return table, err
	}
	isRagged := slices.ContainsFunc(table.Cells, func(cells []uint32) bool { return len(cells) != len(table.Hidden) })
	if isRagged || len(table.Cells) != len(table.Names) {
		return table, errors.New("the file is damaged")
	}
	return table, nil
}

// byAge returns the files of the hidden test that match pattern, the oldest first. X.rows comes last if X.csv exists:
// only the latest table had one, and modification times may have changed when the directory was copied.
func (f *folder) byAge(pattern string) []string {
	files, _ := fs.Glob(os.DirFS(f.Path("")), path.Join(split.Dir, pattern)) // fails only for a malformed pattern
	age := func(file string) time.Time {
		if !f.modified(strings.TrimSuffix(file, ".rows") + ".csv").IsZero() {
			return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		return f.modified(file)
	}
	slices.SortStableFunc(files, func(a, b string) int { return age(a).Compare(age(b)) })
	return files
}

// modified returns when a file was written, or zero if there is none.
func (f *folder) modified(file string) time.Time {
	info, err := os.Stat(f.Path(file))
	if err != nil {
		return time.Time{}
	}
	return info.ModTime().UTC()
}
