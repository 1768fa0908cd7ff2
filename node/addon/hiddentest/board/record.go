package board

import (
	"encoding/json"
	"slices"

	"caucus/ml/table"
	"caucus/node/team"
)

const maxResults = 1000 // per leaderboard, so that a member who keeps changing its identity cannot fill the disk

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

// MaxSubmissions is how many of a member's models are remembered, by its own node and by the test's owner.
const MaxSubmissions = 50

// earlierAnswers returns the value for now.Earlier: the hashes of the member's last MaxSubmissions earlier sets of
// predictions. The list restarts when the test changes. An old model then earns a new score, so going back to it counts
// as a try.
func earlierAnswers(old, now result) []uint64 {
	if old.Tries == 0 || old.Asked != now.Asked {
		return nil
	}
	all := slices.DeleteFunc(slices.Clone(old.Earlier), func(hash uint64) bool { return hash == old.Answers })
	all = append(all, old.Answers)
	return all[max(0, len(all)-MaxSubmissions):]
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
