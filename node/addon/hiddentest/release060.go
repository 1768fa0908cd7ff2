package hiddentest

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// load060 builds a State from the files of release 0.6.0, if there are any:
//
//	last.json    what the user agreed to share, if the last start had --hand-out
//	DIGEST.csv   the latest training table given to students
//	DIGEST.rows  for each table that a student has fetched, its cells and which rows were kept back as the test
//	board-*.json the leaderboard of each hidden test
func load060(dir string) (s State, _ error) {
	var last struct {
		Content string   `json:"content"`
		HasTest bool     `json:"has_test"`
		Dropped []string `json:"dropped"`
	}
	text, _ := os.ReadFile(filepath.Join(dir, "last.json")) // ignore the error: most nodes have no such file
	if json.Unmarshal(text, &last) == nil {
		s.HandsOut, s.Dropped, s.terms060 = true, last.Dropped, terms(last.Content, last.HasTest)
		s.Agreed = []string{s.terms060}
	}
	for _, name := range byAge(dir, "*.rows") {
		if err := s.addRecord060(filepath.Join(dir, name)); err != nil {
			return State{}, unreadable(filepath.Join(dir, name), err)
		}
	}
	if !s.HandsOut && s.Tables != nil {
		s.markTrainedOn(s.Tables[len(s.Tables)-1].Names)
	}
	for _, name := range byAge(dir, "board-*.json") {
		s.Tests = append(s.Tests, savedTest{Board: name, Began: modified(filepath.Join(dir, name))})
	}
	return s, nil
}

// byAge returns the files that match pattern, oldest first. X.rows always comes last if X.csv exists: release 0.6.0 kept a
// .csv only for its latest table, and modification times may have changed when the folder was copied.
func byAge(dir, pattern string) []string {
	names, _ := fs.Glob(os.DirFS(dir), pattern) // fails only for a malformed pattern
	age := func(name string) time.Time {
		if !modified(filepath.Join(dir, strings.TrimSuffix(name, ".rows")+".csv")).IsZero() {
			return time.Date(9999, 1, 1, 0, 0, 0, 0, time.UTC)
		}
		return modified(filepath.Join(dir, name))
	}
	slices.SortStableFunc(names, func(a, b string) int { return age(a).Compare(age(b)) })
	return names
}

// modified returns when a file was written, or zero if there is none.
func modified(path string) time.Time {
	info, err := os.Stat(path)
	if err != nil {
		return time.Time{}
	}
	return info.ModTime().UTC()
}

func (s *State) addRecord060(path string) error {
	var old struct {
		Names  []string
		Cells  [][]uint32
		Hidden []bool
	}
	text, err := os.ReadFile(path)
	if err = cmp.Or(err, gob.NewDecoder(bytes.NewReader(text)).Decode(&old)); err != nil {
		return err
	}
	if len(old.Cells) != len(old.Names) || slices.ContainsFunc(old.Cells, func(cells []uint32) bool { return len(cells) != len(old.Hidden) }) {
		return errors.New("the file is damaged")
	}
	now := &record{Names: old.Names, Cells: old.Cells, Rows: make([]row, len(old.Hidden))}
	m := s.takeTable(now)
	m.FindRows("", nil)
	r := m.merged()
	r.endContest()
	for i, id := range now.keys() {
		r.Rows[i].ID = id
		if old.Hidden[i] {
			r.Rows[i].Side, r.Drawn = hidden, append(r.Drawn, id)
		} else {
			r.Rows[i].Side, r.Rows[i].Offer = handedOut, 1
		}
	}
	s.Tables, s.Offers, s.Sent = append(s.Tables, r), 1, 1
	return nil
}
