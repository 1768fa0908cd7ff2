package board

import (
	"encoding/json"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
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
	Key         uint64          // hash of the inputs, in order, and the model's card

	// These fields let grader.reuse find the votes after rows were deleted from the test.
	Card      uint64   // hash of the model's card
	Questions []uint64 // hash of the row of each prediction
}

// votesIn returns the votes in a measurement of m.
func (t grader) votesIn(got measurement, m *team.Member) votes {
	return votes{
		Predictions: got.predictions,
		IsTooGood:   got.result.IsTooGood,
		Key:         hashCard(t.Order, m),
		Card:        hashCard(0, m),
		Questions:   t.Hashes,
	}
}

// reuse returns m's saved votes in the order of the test's rows. They are empty if m's model has changed, or if the test has
// a new row.
func (t grader) reuse(saved votes, m *team.Member) votes {
	if saved.Key == hashCard(t.Order, m) {
		return saved
	}
	var indexes []int
	for _, hash := range t.Hashes {
		indexes = append(indexes, slices.Index(saved.Questions, hash))
	}
	if saved.Card != hashCard(0, m) || slices.Contains(indexes, -1) {
		return votes{}
	}
	return votes{Predictions: table.Pick(saved.Predictions, indexes), IsTooGood: saved.IsTooGood}
}

func hashCard(start uint64, m *team.Member) uint64 {
	card, _ := json.Marshal(m.Card.Card) // cannot fail: cards are sent as JSON
	return table.Hash(start, string(card))
}

// votesOf returns the votes of m's current model, from memory or from disk. They are empty if it has not answered.
func (k *Scorekeeper) votesOf(v *team.View, m *team.Member) votes {
	k.mu.Lock()
	r, wasAsked := k.replies[m.ID]
	isStale := m.CardPending || !m.CanVote() || k.isDue(v, m)
	k.mu.Unlock()
	if isStale {
		return votes{}
	}
	if wasAsked {
		return r.votes
	}
	saved, ok := k.store.loadVotes(m.ID)
	if !ok {
		return votes{}
	}
	return k.test.reuse(saved, m)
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
		given := k.test.Inputs.For(m.Card.Card, m.Names)
		ballots, _ := m.Ballots(given, its.Predictions) // cannot fail: ask has checked them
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
func (k *Scorekeeper) SetFolds(rows []validation.Row) { k.test.setFolds(rows) }
