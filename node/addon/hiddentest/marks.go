package hiddentest

import (
	"bytes"
	"cmp"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
)

// Keep returns the state in which a prepared test has a board: the one of earlier if its rows are the same, unless
// isNew. It tells the test which one that is.
func (s State) Keep(t *Test, isNew bool, now time.Time) State {
	s.Tests = slices.Clone(s.Tests)
	i := s.findTest(t)
	if i < 0 || isNew {
		kept := keptTest{Board: t.board, Began: now.UTC()}
		if slices.ContainsFunc(s.Tests, func(other keptTest) bool { return other.Board == t.board }) {
			kept.Board = fmt.Sprintf("board-%x-%d.json", t.key, len(s.Tests)+1)
		}
		if s.Tests != nil {
			t.Notes = append(t.Notes, `this is another test than before, so its board begins empty. "caucus marks" has the earlier marks`)
		}
		i, s.Tests = len(s.Tests), append(s.Tests, kept)
	}
	kept := &s.Tests[i]
	kept.Key, kept.Source, kept.Target, kept.IsNumber, kept.Rows, kept.Cells = t.key, filepath.Base(t.path), t.target, t.isNumber, t.Len(), t.cells
	kept.Answer, kept.AnswersLeft = t.answer, false
	t.board, kept.Note = kept.Board, t.note()
	if s.HandsOut || t.cells == nil { // Change has looked for its rows in the table
		return s
	}
	if known := s.withhold(t); known > 0 {
		t.Notes = append(t.Notes, knownNote(known))
	}
	return s
}

// findTest returns the last test that has the rows of t, or -1. A test file may have been sorted and corrected, and may
// have lost half of its rows. Its rows then get the ids of before.
func (s State) findTest(t *Test) int {
	keyBeforeRenaming := t.keyFor(cmp.Or(t.formerTarget, t.target))
	for i, kept := range slices.Backward(s.Tests) {
		if kept.Cells == nil || t.cells == nil || kept.Target != t.target || kept.IsNumber != t.isNumber {
			if kept.Key == t.key || kept.Key == keyBeforeRenaming || kept.Key == 0 && kept.Board == t.board {
				return i
			}
			continue
		}
		m := newMatching(kept.Cells, t.cells)
		if !m.isRelated() || 2*len(t.cells.Rows) < len(kept.Cells.Rows) {
			continue
		}
		if m.findRows(t.answer, t.unused); !slices.Contains(m.from, -1) {
			t.cells, t.key = m.merged(), kept.Key
			for k, row := range t.inFile {
				t.ids[k] = t.cells.Rows[row].ID
			}
			t.setVersion()
			return i
		}
	}
	return -1
}

// withhold keeps the rows of a test file back in each table that has them. It returns for how many that is too late,
// since they were handed out.
func (s *State) withhold(t *Test) (known int) {
	s.Tables = slices.Clone(s.Tables)
	for k, old := range s.Tables {
		table := old.edited(func(*row) {})
		for _, i := range equalRows(table, t.cells, t.answer) {
			switch {
			case i < 0:
			case s.hasLeft(table.Rows[i]):
				known++
			case table.Rows[i].Side == handedOut:
				table.Rows[i].Side = withheld
			}
		}
		s.Tables[k] = table
	}
	return known
}

// results has the mark of each member on one test.
type results map[identity.ID]result

// readResults reads the file of a board. A test on which nobody was measured has none.
func readResults(path string) (results, error) {
	var read results
	text, err := os.ReadFile(path)
	if err == nil {
		err = json.Unmarshal(text, &read)
	}
	if errors.Is(err, fs.ErrNotExist) || err == nil && read == nil {
		return results{}, nil
	} else if err != nil {
		return results{}, err
	}
	return read, nil
}

// Marks returns the board of each test that this node has kept, the oldest first. They have all digits, and also the
// members who were removed.
func (c *Contest) Marks() []api.Marks {
	self, all := c.team.Now().Self, []api.Marks{}
	for i, kept := range c.State.Tests {
		marks := api.Marks{Number: i + 1, Began: kept.Began, Source: kept.Source, IsCurrent: c.Test != nil && c.Test.board == kept.Board}
		if marks.IsCurrent {
			marks.Board = c.keeper.board(archive)
			all = append(all, marks)
			continue
		}
		read, err := readResults(filepath.Join(c.dir, kept.Board))
		marks.Board = &api.Board{Keeper: nameOf(self), Target: kept.Target, Rows: kept.Rows, IsNumber: kept.IsNumber, Note: kept.Note, Entries: []api.Entry{}}
		if err != nil {
			marks.Board.Note = fmt.Sprintf("its file %s cannot be read: %v", kept.Board, err)
		}
		for id, r := range read {
			marks.Board.Entries = append(marks.Board.Entries, r.entry(id))
			if kept.Key == 0 { // 0.6.0 has not written down what it predicted
				marks.Board.IsNumber = marks.Board.IsNumber || r.Figure > 1 || self.Number != nil
			}
		}
		rank(marks.Board, string(self.ID), true)
		all = append(all, marks)
	}
	return all
}

// A paper has what one model has said about each row of a test. With it, a mark follows corrected answers while its
// member is away.
type paper struct {
	Answers uint64            // as in the result that it belongs to
	Said    map[uint64]string // by the id of a row: a number or a label. Empty for no answer
	Labels  []string          // of the keeper at that time
	Right   map[uint64]string // the answers of the test at that time
}

func (t *Test) paperFile(id identity.ID) string {
	return filepath.Join(Dir, fmt.Sprintf("votes-%s-%s.gob", strings.TrimSuffix(t.board, ".json"), id))
}

func (k *keeper) writePaper(id identity.ID, p paper) {
	var file bytes.Buffer
	_ = gob.NewEncoder(&file).Encode(p) // a buffer takes all
	if err := k.team.Folder.Keep(k.test.paperFile(id), file.Bytes()); err != nil {
		k.team.Log.Warn("cannot write down the votes on the test", "error", err)
	}
}

// markAgain returns a result with the figure for the answers of now. If its votes are not there, it keeps the old one,
// and says so.
func (k *keeper) markAgain(id identity.ID, r result) result {
	r.Version = cmp.Or(r.Version, k.test.lastVersion, k.test.version)
	if r.IsOutdated = r.Version != k.test.version && r.Reason == ""; !r.IsOutdated {
		return r
	}
	var p paper
	file, _ := os.ReadFile(k.team.Folder.Path(k.test.paperFile(id))) // 0.6.0 has written none
	if gob.NewDecoder(bytes.NewReader(file)).Decode(&p) != nil || p.Answers != r.Answers {
		return r
	}
	if figure := k.test.mark(p); k.test.canMark(p) && !math.IsInf(figure, 0) {
		r.Figure, r.Version, r.IsOutdated = figure, k.test.version, false
		r.HadOtherAnswers = 2*k.test.countCorrected(p) > k.test.Len()
	}
	return r
}

// countCorrected returns how many answers of the test have changed since a paper was written.
func (t *Test) countCorrected(p paper) (rows int) {
	for i, id := range distinct(t.ids) {
		if p.Right[id] != t.answers[i] {
			rows++
		}
	}
	return rows
}

// canMark reports whether a paper has each row of the test, and no label that the keeper has renamed since.
func (t *Test) canMark(p paper) bool {
	isRenamed := map[string]bool{}
	for _, label := range p.Labels {
		isRenamed[label] = ml.MatchLabel(t.labels, label) < 0
	}
	return !slices.ContainsFunc(distinct(t.ids), func(id uint64) bool {
		said, ok := p.Said[id]
		return !ok || isRenamed[said]
	})
}

// mark returns the accuracy of a paper, or its mean absolute error.
func (t *Test) mark(p paper) (figure float64) {
	for i, id := range distinct(t.ids) {
		said := p.Said[id]
		if t.isNumber {
			number, _ := strconv.ParseFloat(said, 64)
			right, _ := ml.ReadNumber(t.answers[i])
			figure += math.Abs(number - right)
		} else if said == t.answers[i] {
			figure++
		}
	}
	return figure / float64(t.Len())
}
