package board

import (
	"encoding/json"
	"maps"
	"math"
	"slices"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/scoring/collect"
	"caucus/node/scoring/validation"
	"caucus/node/team"
	"caucus/node/vote"
)

// A submission has a model's card and its predictions on the test, to compute the ensemble score even after the member has left.
type submission struct {
	Card        []byte                   // a team.Card in JSON; nil if none was saved
	Predictions map[uint64]ml.Prediction // keyed by row id; numbers are in the test's unit
}

func (t grader) submissionOf(m *team.Member, predictions []ml.Prediction, ballots []vote.Ballot) submission {
	s := submission{Predictions: map[uint64]ml.Prediction{}}
	s.Card, _ = json.Marshal(m.Card) // cannot fail: cards are sent as JSON
	for i, id := range distinct(t.IDs) {
		if p := predictions[i]; p.Abstain == "" {
			s.Predictions[id] = ml.Prediction{Label: p.Label, Probabilities: p.Probabilities, Number: ballots[i].Predicted()}
		} else {
			s.Predictions[id] = ml.Prediction{Abstain: validation.NoVote.Abstain}
		}
	}
	return s
}

// ensembleScore returns the out-of-fold score of the ensemble of the prediction sets, and the members whose votes are in it.
// self is the test's owner, who need not have a prediction set.
func (t grader) ensembleScore(self *team.Member, predictionSets map[identity.ID]predictionSet) (figure float64, members []identity.ID) {
	v := t.viewOf(self, predictionSets)
	ids := distinct(t.IDs)
	rows := t.rowsFor(v)
	for j, m := range v.Voters {
		saved := predictionSets[m.ID].Submission.Predictions
		if saved == nil {
			continue
		}
		predictions := make([]ml.Prediction, len(ids))
		for i, id := range ids {
			predictions[i] = saved[id]
		}
		ballots, err := m.Ballots(t.Inputs.For(m.Card.Card, m.Names), predictions)
		if err != nil { // the file is damaged
			continue
		}
		for i, b := range ballots {
			rows[i].Votes[j] = b
		}
		members = append(members, m.ID)
	}
	return t.grade(t.predictionSetOf(v, validation.OutOfFold(v, rows))), members
}

// viewOf rebuilds a team from the cards in the prediction sets, as if all its members were online. Its models must not be asked.
func (t grader) viewOf(self *team.Member, predictionSets map[identity.ID]predictionSet) *team.View {
	cards := map[identity.ID]team.Card{self.ID: self.Card}
	for id, p := range predictionSets {
		var card team.Card
		if json.Unmarshal(p.Submission.Card, &card) == nil {
			cards[id] = card
		}
	}
	facts := team.Facts{Self: cluster.Member{ID: self.ID, Online: true}, Cards: map[identity.ID]*team.Profile{}}
	for id, card := range cards {
		card.Target = t.Target // the column may have been renamed
		// A member publishes these fields some time after its model, so a saved card may or may not have them. Reset them, so
		// that the score does not depend on when the member was asked.
		card.Folds = team.FoldsReady
		card.Credit = nil
		card.LeakCheck = team.LeakCheck{}
		card.Calibration = team.Calibration{}
		profile := team.NewProfile(card, 0, self.Model)
		if t.hasStaleDigests(self.Profile, profile) {
			profile.Digest = self.Digest
			profile.Order = self.Order
		}
		facts.Cards[id] = profile
		if id != self.ID {
			facts.Others = append(facts.Others, cluster.Member{ID: id, Online: true})
		}
	}
	return team.Build(facts)
}

// hasStaleDigests reports whether a saved card describes the handed-out table, although its digests differ from the owner's.
// They are keyed with the member's token at that time, which its join or a removal has since replaced.
func (t grader) hasStaleDigests(owner, saved *team.Profile) bool {
	if t.Table == "" || saved.Rows != owner.Rows || owner.MatchOf(saved) >= team.SameOrder {
		return false
	}
	mismatched, _ := owner.MismatchedColumn(saved)
	return mismatched == ""
}

// rowsFor returns the test's rows with their true labels, and without votes.
func (t grader) rowsFor(v *team.View) []validation.Row {
	rows := make([]validation.Row, t.Len())
	votes := collect.NoVotes(v, t.Len())
	for i, location := range v.Similarity().Locate(t.Inputs, nil) {
		rows[i] = validation.NewRow(v, t.Answers[i], votes[i], location)
	}
	t.setFolds(rows)
	return rows
}

// setFolds sets each row's Index, which selects its cross-validation fold. Duplicates of a row, and the rows of one person,
// get the same Index, and so share a fold.
func (t grader) setFolds(rows []validation.Row) {
	indexes := map[uint64]int{}
	for i := range rows {
		group := t.IDs[i]
		if len(t.Units) > 0 {
			group = uint64(t.Units[i])
		}
		if _, ok := indexes[group]; !ok {
			indexes[group] = len(indexes)
		}
		rows[i].Index = indexes[group]
	}
}

// independentRows counts the test's rows, but those of one group only once.
func (t grader) independentRows() int {
	if len(t.Units) > 0 {
		return len(rowmatch.Count(t.Units))
	}
	return t.Len()
}

// baselinePrediction returns the prediction of the constant baseline, or "": the majority class, or the median, of the
// training rows of the test's owner. Members already know that from the owner's card, while the test's own most common label
// would be a leak. If the card does not have it, it is taken from the predictions of the owner's model (own).
func (t grader) baselinePrediction(card ml.Card, own predictionSet) (answer string) {
	switch {
	case t.IsNumber && (card.Number.Min != card.Number.Max || card.Number.Support > 0):
		return ml.Number(card.Number.Typical).String()
	case !t.IsNumber && card.Facts != nil && card.Facts.Always != "":
		return card.Facts.Always
	}
	var numbers []float64
	counts := map[string]int{}
	for _, predicted := range slices.Sorted(maps.Values(own.Said)) {
		if number, ok := ml.ReadNumber(predicted); ok && t.IsNumber {
			numbers = append(numbers, number)
		} else if predicted != "" {
			counts[predicted]++
		}
		if counts[predicted] > counts[answer] {
			answer = predicted
		}
	}
	if numbers == nil {
		return answer
	}
	slices.Sort(numbers)
	return ml.Number(ml.RoundSignificant(numbers[len(numbers)/2], 2)).String()
}

// gradeBaseline returns the score of predicting one value for every row.
func (t grader) gradeBaseline(v *team.View, answer string) float64 {
	b := vote.Ballot{Label: v.ClassIndex(answer)}
	if t.IsNumber {
		b.Number, _ = ml.ReadNumber(answer)
	} else if b.Label < 0 {
		return math.NaN()
	}
	return t.grade(t.predictionSetOf(v, slices.Repeat([]vote.Ballot{b}, t.Len())))
}
