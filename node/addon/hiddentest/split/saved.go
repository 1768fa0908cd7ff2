package split

import (
	"cmp"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/node/input"
)

// WithTest returns s with the prepared test t added, and chooses t's leaderboard file. If an earlier test had the same
// rows, t continues its leaderboard, unless isNew is set.
func (s State) WithTest(t *Test, isNew bool, now time.Time) State {
	s.Tests = slices.Clone(s.Tests)
	i, edits := s.findTest(t)
	if len(edits) > 0 && !isNew {
		const text = "the test file has changed: %s. %s"
		t.Notes = append(t.Notes, fmt.Sprintf(text, strings.Join(edits, ", "), scoresAfterEdit))
	}
	if i < 0 || isNew {
		if s.Tests != nil {
			const text = `this is a new test set, so its leaderboard starts empty ("caucus marks" lists the earlier ones)`
			t.Notes = append(t.Notes, text)
		}
		i = len(s.Tests)
		s.Tests = append(s.Tests, SavedTest{Board: s.unusedBoard(t), Began: now.UTC()})
	}
	t.Board = s.Tests[i].Board
	s.Tests[i] = SavedTest{
		Key:      t.key,
		Board:    t.Board,
		Source:   filepath.Base(t.path),
		Target:   t.Target,
		IsNumber: t.IsNumber,
		Rows:     t.Len(),
		Began:    s.Tests[i].Began,
		Note:     t.Note(),
		Cells:    t.cells,
		Answer:   t.answer,
	}
	if s.HandsOut || t.cells == nil { // if members get a training table, Change has already checked it for test rows
		return s
	}
	if known := s.withhold(t); known > 0 {
		t.Notes = append(t.Notes, knownNote(known))
	}
	return s
}

// unusedBoard returns a name for t's leaderboard file that no saved test has.
func (s State) unusedBoard(t *Test) string {
	if slices.ContainsFunc(s.Tests, func(other SavedTest) bool { return other.Board == t.Board }) {
		return fmt.Sprintf("board-%x-%d.json", t.key, len(s.Tests)+1)
	}
	return t.Board
}

// findTest returns the index of the saved test with the same rows as t, or -1. A test file still matches after sorting,
// corrections or losing up to half of its rows; t's rows then get the ids that they had in the saved test. If several tests
// match, an exact match wins, then the one from which t lacks the fewest rows, and then the latest. edits lists how the
// test file differs from the saved one.
func (s State) findTest(t *Test) (index int, edits []string) {
	keyBeforeRenaming := t.keyFor(cmp.Or(t.formerTarget, t.Target))
	found := -1
	var closest *matching
	for i, kept := range slices.Backward(s.Tests) {
		hasOnlySameBoard := kept.Key == 0 && kept.Board == t.Board
		isExact := kept.Key == t.key || kept.Key == keyBeforeRenaming || hasOnlySameBoard
		m := kept.match(t)
		if isExact {
			found, closest = i, m
			break
		}
		if m != nil && (closest == nil || len(m.old.Rows) < len(closest.old.Rows)) {
			found, closest = i, m
		}
	}
	if closest != nil {
		edits = closest.countAllEdits(t.answer).phrases(t.IsNumber)
		t.cells = closest.merged()
		t.key = s.Tests[found].Key
		t.Columns = input.NewNames(t.cells.Names)
		for k, row := range t.inFile {
			t.IDs[k] = t.cells.Rows[row].ID
		}
		t.setVersion()
	}
	return found, edits
}

// match pairs each row of the test file t with a row of the saved test. It returns nil unless t is an edited version of it.
func (kept SavedTest) match(t *Test) *matching {
	if kept.Cells == nil || t.cells == nil || kept.Target != t.Target || kept.IsNumber != t.IsNumber {
		return nil
	}
	m := newMatching(kept.Cells, t.cells)
	if !m.IsRelated() || 2*len(t.cells.Rows) < len(kept.Cells.Rows) {
		return nil
	}
	m.FindRows(t.answer, t.unused)
	if slices.Contains(m.From, -1) {
		return nil
	}
	return m
}

// withhold keeps a test file's rows from being given to members as training data, by marking them in every known table. It
// returns how many of them have already been sent.
func (s *State) withhold(t *Test) (known int) {
	s.Tables = slices.Clone(s.Tables)
	for k, old := range s.Tables {
		table := old.edited(func(*row) {})
		for _, i := range equalRows(table, t.cells, t.answer) {
			switch {
			case i < 0:
			case s.wasSent(table.Rows[i]):
				known++
			case table.Rows[i].Side == handedOut:
				table.Rows[i].Side = withheld
			}
		}
		s.Tables[k] = table
	}
	return known
}
