package board

import (
	"slices"

	"caucus/ml/table"
	"caucus/node/team"
)

const maxResults = 1000 // per leaderboard, so that a member who keeps changing its identity cannot fill the disk

// recordResult puts a measurement of m on the leaderboard. The caller holds k.mu.
func (k *Scorekeeper) recordResult(m *team.Member, got measurement) {
	k.followToken(false) // first, since it may need m's old result to recognise the team after a change of token
	old, isListed := k.results[m.ID]
	isFull := !isListed && len(k.results) >= maxResults
	if isFull || !k.team.IsKnownMember(m.ID) {
		return
	}
	r := k.nextResult(m, old, got)
	r.Updates = countUpdates(old, r)
	r.Name = nameOf(m)
	r.MembersOnly = m.MembersOnly
	r.Team = k.teams.current
	r.IsEarlier = false
	r.IsRemoved = false
	k.results[m.ID] = r
	k.save()
}

// nextResult returns m's result after a measurement, and saves the predictions if they count. The old score stays in three
// cases: m did not answer; the old score came from m's node, and the new one only from the local copy of its model; or m's
// model is unchanged and outlastsEdit holds.
func (k *Scorekeeper) nextResult(m *team.Member, old result, got measurement) result {
	t := k.test
	self := k.team.CurrentView().Self
	r := t.stamp(got.result, m)
	r.Tries = old.Tries
	isUpgraded := old.Card != r.Card && k.store.predictionsBehind(m.ID, old).Submission.hasCardOf(m)
	if isUpgraded {
		old.Card = r.Card
	}
	isOnlyByCopy := r.ByCopy && !old.ByCopy
	switch {
	case old.Tries > 0 && (!got.hasAnswered() || isOnlyByCopy):
		old.NotNow = r.Reason
		return old
	case !got.hasAnswered():
		return r
	case m.ID != self.ID && isUnchanged(m, old, r) && t.outlastsEdit(m, self, old, r):
		old.NotNow = ""
		old.Latest = r.Latest
		return old
	}
	k.store.savePredictions(m.ID, got.predicted)
	r.Asked = t.Version
	r.Earlier = earlierAnswers(old, r)
	isRefitted := isUpgraded && m.IsBuiltIn() // a new release may fit the same model slightly differently
	if t.isNewTry(old, r) && !isRefitted && !slices.Contains(r.Earlier, r.Answers) {
		r.Tries++
	}
	return r
}

// stamp returns r with the fields that identify m's model and the test's version.
func (t grader) stamp(r result, m *team.Member) result {
	r.Model = m.Kind
	r.IsMailed = m.IsMailed()
	r.Card = hashCard(0, m)
	r.Version = t.Version
	r.Order = t.Order
	r.Table = t.Table
	r.Latest = scoringRun{Test: table.Hash(t.Version+t.Order, t.Table), Model: m.Version, Answers: r.Answers}
	return r
}

// outlastsEdit reports whether an unchanged model keeps its old result after the test's owner has edited the table, as it
// would if its member were offline. The model was trained before the edit, so its predictions for edited rows would misjudge it.
func (t grader) outlastsEdit(m, self *team.Member, old, now result) bool {
	switch {
	case old.Reason != "" || old.ByCopy || t.lacks(old.Columns) != "" || len(now.Columns) > len(old.Columns):
		return false // old is no full measurement on the test's columns
	case old.IsOutdated:
		return old.Table != now.Table
	case old.EditedRows > 0 && len(now.Columns) == len(old.Columns):
		isRetrained := m.Digest != "" && m.Digest == self.Digest // the new table can give the same model
		if isRetrained || old.EditedRows <= t.tolerance() {
			return false
		}
	}
	return old.Answers != now.Answers && old.Table != now.Table
}

// isUnchanged reports whether m still has the model that earned its old result. Two different models of a
// notebook can have the same card, so an equal card is not enough: the predictions or the member's Version must be equal too.
func isUnchanged(m *team.Member, old, now result) bool {
	switch {
	case old.Card != now.Card:
		return false
	case old.Latest.Test == now.Latest.Test:
		return old.Latest.Answers == now.Answers
	}
	return m.IsBuiltIn() || old.Latest.Model == m.Version
}

// isNewTry reports whether the predictions changed because of the member's model, and not because the test changed.
func (t grader) isNewTry(old, now result) bool {
	if old.Tries == 0 {
		return true
	}
	if now.Answers == old.Answers || t.lacks(old.Columns) != "" {
		return false
	}
	isCardKnown := old.Card != 0
	hasOtherTable := isCardKnown && old.Table != now.Table
	hasOtherQuestions := old.Order != now.Order || old.Version != now.Version || hasOtherTable
	isSameModel := old.Card == now.Card || (!isCardKnown && old.IsOutdated)
	return !hasOtherQuestions || !isSameModel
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

// save writes the results, and has the references updated. It does nothing before Open. The caller holds k.mu.
func (k *Scorekeeper) save() {
	if !k.isOpen {
		return
	}
	select {
	case k.saved <- struct{}{}:
	default:
	}
	k.store.saveResults(k.results)
}
