package hiddentest

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/team"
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

const mostResults = 1000 // so that new keys cannot fill the disk

// A result is how good the last model of a member is. Results stay in a file, one for each test.
type result struct {
	Name        string   `json:"name"`
	Model       string   `json:"model"`
	Figure      float64  `json:"figure"`           // as in api.Entry
	Reason      string   `json:"reason,omitempty"` // why it has none
	Tries       int      `json:"tries"`
	Answers     uint64   `json:"answers"`           // a hash of them: a model that answers the same is no new try
	Columns     []string `json:"columns,omitempty"` // of the test, that its model has got
	MembersOnly bool     `json:"members_only,omitempty"`
	Team        teamID   `json:"team,omitzero"`     // in which it was measured. Only the keeper sees those of another one
	IsEarlier   bool     `json:"earlier,omitempty"` // 0.6.0 has found that it is of another team
	IsRemoved   bool     `json:"removed,omitempty"` // it is on no board, and only in the list of marks

	// What was measured, since 0.7.0.
	Version uint64 `json:"version,omitempty"` // of the test
	Order   uint64 `json:"order,omitempty"`   // of its questions
	Card    uint64 `json:"card,omitempty"`    // a hash of the model's card

	// What to know about the figure.
	IsTooGood       bool   `json:"too_good,omitempty"`
	ByCopy          bool   `json:"by_copy,omitempty"`
	IsOutdated      bool   `json:"outdated,omitempty"`      // the test has changed, and the votes cannot be marked again
	HadOtherAnswers bool   `json:"other_answers,omitempty"` // the votes were marked again after most answers had changed
	NotNow          string `json:"not_now,omitempty"`       // why the model of now has no figure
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

// keep puts a result on the board. A member that has not answered itself keeps the figure of its last model.
func (k *keeper) keep(m *team.Member, r result, said paper, hasAnswered bool) {
	k.followTeam(false) // this member's old mark may be the only sign that it is the same team
	old, isKnown := k.results[m.ID]
	if !isKnown && len(k.results) >= mostResults || !k.team.Cluster.Knows(m.ID) && m.ID != k.team.Now().Self.ID {
		return
	}
	r.Model, r.Tries = m.Kind, old.Tries
	r.Version, r.Order, r.Card = k.test.version, k.test.order, hashCard(0, m)
	if old.Tries > 0 && (!hasAnswered || r.ByCopy && !old.ByCopy) {
		old.NotNow = r.Reason
		r = old
	} else if hasAnswered {
		k.saveVotes(k.test.paperFile(m.ID), said)
		if k.isNewTry(old, r) {
			r.Tries++
		}
	}
	r.Name, r.MembersOnly, r.Team, r.IsEarlier, r.IsRemoved = nameOf(m), m.MembersOnly, k.teams[0], false, false
	k.results[m.ID] = r
	k.save()
}

// isNewTry reports whether a member has changed its answers, and not the keeper the questions.
func (k *keeper) isNewTry(old, now result) bool {
	hasOtherQuestions := old.Order != now.Order || old.Version != now.Version
	isSameModel := old.Card == now.Card || old.Card == 0 && old.IsOutdated // 0.6.0 has not written it down
	return old.Tries == 0 || now.Answers != old.Answers && k.test.lacks(old.Columns) == "" && !(hasOtherQuestions && isSameModel)
}

// nameOf returns the name of a member without what tells it from another one in the view.
func nameOf(m *team.Member) string {
	return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")")
}

func (k *keeper) save() {
	if !k.isOpen {
		return
	}
	text, _ := json.Marshal(k.results) // its figures are finite
	if err := k.team.Folder.Keep(k.file, text); err != nil {
		k.team.Log.Warn("cannot write down the board", "error", err)
	}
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
