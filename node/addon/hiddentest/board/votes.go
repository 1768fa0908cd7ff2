package board

import (
	"encoding/json"
	"path/filepath"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/input"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// votes are one model's predictions on the hidden test. If the member has lent its model, they are also saved to disk,
// because they set the voting weight of the lent copy while the member is offline.
type votes struct {
	Predictions []ml.Prediction // nil if the model was not asked or did not answer
	IsTooGood   bool            // the score suggests leakage, so it must not raise the member's voting weight
	Key         uint64          // hash of the inputs and the model's card; see keyOf

	// These fields let votesOf reuse saved votes after rows were deleted from the test.
	Card      uint64   // hash of the model's card
	Questions []uint64 // hash of the row of each prediction
}

// keyOf hashes the test's inputs, in order, and m's card. Saved votes with the same key can be used without reordering.
func (k *Scorekeeper) keyOf(m *team.Member) uint64 { return hashCard(k.test.Order, m) }

func hashCard(start uint64, m *team.Member) uint64 {
	card, _ := json.Marshal(m.Card.Card) // cannot fail: cards are sent as JSON
	return table.Hash(start, string(card))
}

func votesFile(id identity.ID) string { return filepath.Join(split.Dir, "votes-"+string(id)+".gob") }

func (k *Scorekeeper) saveVotes(file string, votes any) {
	if err := collect.Save(k.team.Folder, file, votes); err != nil {
		k.team.Log.Warn("saving predictions on the hidden test failed", "error", err)
	}
}

// votesOf returns the votes of m's current model, from memory or from disk. They are empty if it has not answered.
func (k *Scorekeeper) votesOf(v *team.View, m *team.Member) (saved votes) {
	k.mu.Lock()
	r, wasAsked := k.replies[m.ID]
	isStale := m.CardPending || !m.CanVote() || k.isDue(v, m)
	k.mu.Unlock()
	if isStale {
		return votes{}
	} else if wasAsked {
		return r.votes
	}
	if !collect.Load(k.team.Folder, votesFile(m.ID), &saved) {
		return votes{}
	} else if saved.Key == k.keyOf(m) {
		return saved
	}
	var indexes []int
	for _, hash := range k.test.Hashes {
		indexes = append(indexes, slices.Index(saved.Questions, hash))
	}
	if saved.Card != hashCard(0, m) || slices.Contains(indexes, -1) {
		return votes{}
	}
	return votes{Predictions: table.Pick(saved.Predictions, indexes), IsTooGood: saved.IsTooGood}
}

// Evidence returns the hidden test as data for fitting the voting weights: its rows, their true labels, and the votes by
// row and voter. units gives related rows (such as one person's) the same number, or is nil if all are independent.
func (k *Scorekeeper) Evidence(v *team.View) (asked input.Rows, answers []string, all [][]vote.Ballot, units []int32) {
	all = collect.NoVotes(v, len(k.test.Answers))
	for j, m := range v.Voters {
		its := k.votesOf(v, m)
		if len(its.Predictions) != len(all) {
			continue
		}
		ballots, _ := m.Ballots(k.test.Inputs.For(m.Card.Card, m.Names), its.Predictions) // cannot fail: ask has checked them
		for i, b := range ballots {
			if its.IsTooGood && j > 0 {
				b.Origin = vote.SuspectedLeak
			}
			all[i][j] = b
		}
	}
	return k.test.Inputs, k.test.Answers, all, k.test.Units
}

// SetFolds assigns the rows of Evidence to folds.
func (k *Scorekeeper) SetFolds(rows []validation.Row) { k.test.SetFolds(rows) }
