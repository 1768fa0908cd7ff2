package board

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/ml/table"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/team"
)

const maxResults = 1000 // per leaderboard, so that a member who keeps changing its identity cannot fill the disk

// A result is the score of a member's latest model. The results of each test are saved in one JSON file.
type result struct {
	Name        string   `json:"name"`
	Model       string   `json:"model"`
	Figure      float64  `json:"figure"`           // accuracy, or mean absolute error for a regression
	Reason      string   `json:"reason,omitempty"` // why there is no Figure
	Tries       int      `json:"tries"`
	Answers     uint64   `json:"answers"`           // hash of the predictions; Tries does not grow while it stays the same
	Columns     []string `json:"columns,omitempty"` // the test's columns that the model received
	MembersOnly bool     `json:"members_only,omitempty"`
	Team        teamID   `json:"team,omitzero"`     // this node's team at scoring time; members see only their own team's results
	IsEarlier   bool     `json:"earlier,omitempty"` // scored while this node was in another team; only read, since Team says that now
	IsRemoved   bool     `json:"removed,omitempty"` // the member was removed from the team; only "caucus marks" lists it
	IsMailed    bool     `json:"mailed,omitempty"`  // the model came as a file (--with)

	// Hashes that identify what was measured.
	Version uint64 `json:"version,omitempty"` // version of the test
	Order   uint64 `json:"order,omitempty"`   // hash of the test's inputs, in order
	Card    uint64 `json:"card,omitempty"`    // hash of the model's card
	Table   string `json:"table,omitempty"`   // digest of the table that was handed out

	Latest scoringRun `json:"latest,omitzero"` // the last time the model was asked; may be newer than Figure: see outlastsEdit

	// These fields let a member go back to an earlier model without raising Tries.
	Earlier []uint64 `json:"earlier_answers,omitempty"` // earlier values of Answers
	Asked   uint64   `json:"asked,omitempty"`           // Version when the model answered; rescoring leaves it unchanged

	Updates int `json:"updates,omitempty"` // how often the member has had the ensemble score recomputed: see countUpdates

	// Caveats that the leaderboard shows next to the score.
	IsTooGood       bool   `json:"too_good,omitempty"`
	ByCopy          bool   `json:"by_copy,omitempty"`
	IsOutdated      bool   `json:"outdated,omitempty"`      // the test has changed, and the votes cannot be rescored
	HadOtherAnswers bool   `json:"other_answers,omitempty"` // rescored after most labels of a class had changed
	HadOtherNumbers bool   `json:"other_numbers,omitempty"` // outdated, and most target values changed, perhaps to another unit
	HadOtherCells   bool   `json:"other_cells,omitempty"`   // features of the test were corrected after the model answered
	Lacks           string `json:"lacks,omitempty"`         // a column that the model needs, and did not get
	NotNow          string `json:"not_now,omitempty"`       // why the member's current model has no score

	// Set by rescore, and saved for when the test has ended.
	EditedRows int    `json:"edited_rows,omitempty"` // in how many rows HadOtherCells holds
	Mismatch   string `json:"mismatch,omitempty"`    // why Figure is not comparable with a score on the test's present inputs
}

// A scoringRun identifies one run of a model on the test: what the model was asked, and what it answered.
type scoringRun struct {
	Test    uint64 `json:"test"`    // hash of the inputs, their labels and the handed-out table
	Model   uint32 `json:"model"`   // the member's Version
	Answers uint64 `json:"answers"` // hash of the predictions
}

// results has each member's result on one test.
type results map[identity.ID]result

// readResults reads a leaderboard file. A missing file means that nobody has been scored yet.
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

// recordResult puts r on the leaderboard. m's previous score stays in three cases: m did not answer; the previous score came
// from m's node, and r only from the local copy of its model; or m's model is unchanged and outlastsEdit holds.
func (k *Scorekeeper) recordResult(m *team.Member, r result, predicted predictionSet, hasAnswered bool) {
	k.followToken(false) // first, since it may need m's old result to recognise the team after a change of token
	old, isKnown := k.results[m.ID]
	if !isKnown && len(k.results) >= maxResults || !k.team.IsKnownMember(m.ID) {
		return
	}
	r.Model, r.Tries = m.Kind, old.Tries
	r.Version, r.Order, r.Card = k.test.Version, k.test.Order, hashCard(0, m)
	r.Table, r.IsMailed = k.test.Table, m.IsMailed()
	r.Latest = scoringRun{table.Hash(r.Version+r.Order, r.Table), m.Version, r.Answers}
	isUpgraded := old.Card != r.Card && k.hasSavedCard(m, old)
	if isUpgraded {
		old.Card = r.Card
	}
	isRefitted := isUpgraded && m.IsBuiltIn() // a new release may fit the same model slightly differently
	if old.Tries > 0 && (!hasAnswered || r.ByCopy && !old.ByCopy) {
		old.NotNow = r.Reason
		r = old
	} else if hasAnswered && k.outlastsEdit(m, old, r) && k.isUnchanged(m, old, r) {
		old.NotNow, old.Latest = "", r.Latest
		r = old
	} else if hasAnswered {
		k.saveVotes(k.test.predictionFile(m.ID), predicted)
		r.Asked = k.test.Version
		r.Earlier = earlierAnswers(old, r)
		if k.isNewTry(old, r) && !isRefitted && !slices.Contains(r.Earlier, r.Answers) {
			r.Tries++
		}
	}
	r.Updates = countUpdates(old, r)
	r.Name, r.MembersOnly, r.Team, r.IsEarlier, r.IsRemoved = nameOf(m), m.MembersOnly, k.teams[0], false, false
	k.results[m.ID] = r
	k.save()
}

// outlastsEdit reports whether an unchanged model keeps its old result after the test's owner has edited the table, as it
// would if its member were offline. The model was trained before the edit, so its predictions for edited rows would misjudge it.
func (k *Scorekeeper) outlastsEdit(m *team.Member, old, now result) bool {
	switch {
	case old.Reason != "" || old.ByCopy || k.test.lacks(old.Columns) != "" || len(now.Columns) > len(old.Columns):
		return false // old is no full measurement on the test's columns
	case old.IsOutdated:
		return old.Table != now.Table
	case old.EditedRows > 0 && len(now.Columns) == len(old.Columns):
		isRetrained := m.Digest != "" && m.Digest == k.team.CurrentView().Self.Digest // the new table can give the same model
		if isRetrained || old.EditedRows <= k.test.tolerance() {
			return false
		}
	}
	return old.Answers != now.Answers && old.Table != now.Table
}

// isUnchanged reports whether m is a teammate that still has the model that earned its old result. Two different models of a
// notebook can have the same card, so an equal card is not enough: the predictions or the member's Version must be equal too.
func (k *Scorekeeper) isUnchanged(m *team.Member, old, now result) bool {
	switch {
	case old.Card != now.Card || m.ID == k.team.Folder.Key().ID():
		return false
	case old.Latest.Test == now.Latest.Test:
		return old.Latest.Answers == now.Answers
	}
	return m.IsBuiltIn() || old.Latest.Model == m.Version
}

// isNewTry reports whether the predictions changed because of the member's model, and not because the test changed.
func (k *Scorekeeper) isNewTry(old, now result) bool {
	hasOtherQuestions := old.Order != now.Order || old.Version != now.Version || old.Table != now.Table && old.Card != 0
	isSameModel := old.Card == now.Card || old.Card == 0 && old.IsOutdated // the card's hash may be unknown
	return old.Tries == 0 || now.Answers != old.Answers && k.test.lacks(old.Columns) == "" && !(hasOtherQuestions && isSameModel)
}

// nameOf returns m's name without the " (id)" suffix that tells members with the same name apart.
func nameOf(m *team.Member) string {
	return strings.TrimSuffix(m.Name, " ("+m.ID.Short()+")")
}

func (k *Scorekeeper) save() {
	if !k.isOpen {
		return
	}
	select {
	case k.saved <- struct{}{}:
	default:
	}
	text, _ := json.Marshal(k.results) // cannot fail: all figures are finite
	if err := k.team.Folder.WriteOrRetry(k.file, text); err != nil {
		k.team.Log.Warn("saving the leaderboard failed", "error", err)
	}
}

// archive returns the leaderboards of all hidden tests that this node has run, oldest first, with exact scores and
// removed members.
func (b *Board) archive() []api.Marks {
	self, all := b.team.CurrentView().Self, []api.Marks{}
	for i, kept := range b.config.Saved {
		marks := api.Marks{Number: i + 1, Began: kept.Began, Source: kept.Source, IsCurrent: b.Scorekeeper != nil && b.Scorekeeper.test.Board == kept.Board}
		if marks.IsCurrent {
			marks.Board = b.Scorekeeper.board(archive)
			all = append(all, marks)
			continue
		}
		read, err := readResults(b.team.Folder.Path(filepath.Join(split.Dir, kept.Board)))
		marks.Board = &api.Board{Keeper: nameOf(self), Target: kept.Target, Rows: kept.Rows, IsNumber: kept.IsNumber, Note: kept.Note, Entries: []api.Entry{}}
		if err != nil {
			marks.Board.Note = fmt.Sprintf("its file %s cannot be read: %v", kept.Board, err)
		}
		for _, r := range read {
			if kept.Key == 0 { // it is unknown whether the test was a regression, so guess
				marks.Board.IsNumber = marks.Board.IsNumber || r.Figure > 1 || self.Number != nil
			}
		}
		for id, r := range read {
			marks.Board.Entries = append(marks.Board.Entries, r.entry(id, marks.Board.IsNumber, true))
		}
		rank(marks.Board, string(self.ID), true)
		readReferences(b.team.Folder, kept.Board).addTo(marks.Board, true)
		all = append(all, marks)
	}
	return all
}

// A teamID identifies a team by the hash and serial number of its token. Removing a member issues a token with a higher
// number.
type teamID struct {
	Digest string `json:"digest"`
	Number uint64 `json:"number"`
}

func (k *Scorekeeper) teamNow() teamID {
	token, number := k.team.Folder.Token()
	return teamID{token.Digest([]byte("board")), number}
}

// followToken moves results to the team's new teamID after a member's removal has changed the token, so that members still
// see them. Joining another team changes the token too, and then the results must not move. So they move only if this node
// did the removal (hasRemoved), or still knows a member that was scored under the old token.
func (k *Scorekeeper) followToken(hasRemoved bool) {
	now := k.teamNow()
	if now != k.teams[0] {
		k.teams = [2]teamID{now, k.teams[0]}
	}
	if !k.isActive() {
		return
	}
	isSame, hasChanged := map[teamID]bool{k.teams[1]: hasRemoved}, false
	for id, r := range k.results {
		isSame[r.Team] = isSame[r.Team] || r.Team != now && k.team.Cluster.IsKnownMember(id)
	}
	for id, r := range k.results {
		if r.Team != now && (id == k.team.Folder.Key().ID() || isSame[r.Team] && r.Team.Number < now.Number) {
			r.Team, hasChanged = now, true
			k.results[id] = r
		}
	}
	if hasChanged {
		k.save()
	}
}
