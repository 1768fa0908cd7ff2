package board

import (
	"context"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"caucus/cluster/identity"
	"caucus/cluster/session"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/team"
)

// references are two scores that a leaderboard shows for comparison: of the members' ensemble prediction (Together), and of
// always predicting the same value (Always). They are saved unrounded, since a past test's rows are gone and cannot be
// scored again.
type references struct {
	Members  []identity.ID // whose votes are in Together; nil if there is no such score
	Together float64
	Answer   string // the prediction of the constant baseline; empty if there is none
	Always   float64

	key        ensembleKey // identifies the results from which these scores were computed
	isWithheld bool        // the ensemble score is not shown, because its updates are used up: see countUpdates
}

// An ensembleKey tells updateReferences whether the ensemble score needs recomputing, and whether that is allowed.
// Neither hash is 0.
type ensembleKey struct {
	models uint64 // hash of the predictions that count for the ensemble score
	paid   uint64 // hash that changes whenever one more ensemble score may be revealed: see countUpdates
}

const withheldNote = "the ensemble's score is hidden until somebody submits a new model: switching between old models would reveal test labels"

// addTo puts the scores on a ranked leaderboard, rounded like its entries. The ensemble score is left out if the leaderboard
// lacks one of its members, as a guest's may. Computing a second ensemble score without them would reveal more of the test.
func (r references) addTo(board *api.Board, isExact bool) {
	reference := func(name string, figure float64, models int) *api.Reference {
		figure, text := formatScore(figure, board, isExact)
		return &api.Reference{Name: name, Figure: figure, Text: text, Models: models}
	}
	isMissing := func(id identity.ID) bool {
		return !slices.ContainsFunc(board.Entries, func(e api.Entry) bool { return e.Node == string(id) && e.Rank > 0 })
	}
	if r.Members != nil && !slices.ContainsFunc(r.Members, isMissing) {
		board.Together = reference("together", r.Together, len(r.Members))
	}
	if r.isWithheld && isExact { // not in board.Note: the owner's exported scores repeat that note for each member
		board.WhyNoTogether = withheldNote
	} else if r.isWithheld {
		board.Note = strings.TrimPrefix(board.Note+"; "+withheldNote, "; ")
	}
	if r.Answer == "" {
		return
	}
	if board.IsNumber {
		r.Answer = ml.Thousands(r.Answer)
	}
	board.Always = reference("always "+r.Answer, r.Always, 0)
	board.Always.Answer = r.Answer
}

// countUpdates returns the value for now.Updates. Each recomputed ensemble score reveals a little about the test's labels.
// Going back to an earlier model does not count as a try, so a member could probe the test by switching between old models.
// To limit that, each try allows two updates: one for the new model, and one for going back.
func countUpdates(old, now result) int {
	if now.Answers == old.Answers && now.Reason == old.Reason && now.IsTooGood == old.IsTooGood {
		return old.Updates
	}
	return min(old.Updates+1, 2*now.Tries)
}

// contributors returns the results that count for the ensemble score: the ranked members of the current team, unless they are
// suspected of leakage, or their predictions no longer fit the test's classes and rows. The caller holds k.mu.
func (k *Scorekeeper) contributors() (counted results, key ensembleKey) {
	counted = maps.Clone(k.results)
	maps.DeleteFunc(counted, func(_ identity.ID, r result) bool {
		return r.whyUnranked() != "" || r.IsTooGood || r.IsOutdated || !r.isOfTeam(k.teams.current)
	})
	for id, r := range k.results {
		if r.Tries > 0 {
			isInTeam := r.Team == k.teams.current
			key.paid += table.Hash(r.Order, fmt.Sprint(id, r.Updates, r.Asked, r.Table, r.IsRemoved, isInTeam))
		}
	}
	for id, r := range counted {
		key.models += table.Hash(r.Answers, fmt.Sprint(id, r.Order == 0)) // a result without Order has no stored votes
	}
	return counted, ensembleKey{key.models | 1, key.paid | 1}
}

// updateReferences recomputes the references whenever the results have changed, until ctx ends. It runs in the background,
// so the members' own scores don't wait for it, and all changes during one run are handled by the next. An ensemble score that
// was computed before is reused without using up an update (see countUpdates), since it reveals nothing new.
func (k *Scorekeeper) updateReferences(ctx context.Context) {
	measured := map[uint64]references{} // by ensembleKey.models
	var spent uint64                    // ensembleKey.paid of the last measurement
	for {
		select {
		case <-ctx.Done():
			return
		case <-k.saved:
		}
		k.mu.Lock()
		counted, key := k.contributors()
		last := k.references
		k.mu.Unlock()
		if key == last.key || !k.isActive() {
			continue
		}
		r, isKnown := measured[key.models]
		switch {
		case isKnown:
		case key.paid == spent:
			r = references{Answer: last.Answer, Always: last.Always, isWithheld: len(counted) > 1}
		default:
			r = k.test.references(k.team.CurrentView(), k.predictionSets(counted))
			spent = key.paid
		}
		r.key = key
		k.store.saveReferences(r)
		k.mu.Lock()
		k.references = r
		// Cache r only if the results have not changed meanwhile. Otherwise r may include prediction sets that key does not describe.
		if _, now := k.contributors(); now == key && r.Members != nil {
			measured[key.models] = r
		}
		k.mu.Unlock()
		k.team.Changed()
	}
}

// predictionSets loads those predictions of the counted members that still fit the test.
func (k *Scorekeeper) predictionSets(counted results) map[identity.ID]predictionSet {
	sets := map[identity.ID]predictionSet{}
	for _, id := range slices.Sorted(maps.Keys(counted))[:min(len(counted), session.MaxSessions)] { // bounds the memory
		if p, ok := k.store.loadPredictions(id); ok && k.test.canGrade(p) {
			sets[id] = p
		}
	}
	return sets
}

// references scores the constant baseline and, if there are at least two prediction sets, their ensemble.
func (t grader) references(v *team.View, predictionSets map[identity.ID]predictionSet) (r references) {
	isFinite := func(figure float64) bool { return figure < math.Inf(1) }
	card := v.Self.Card.Card
	if t.IsHidden { // members have the training rows anyway, so use the unredacted card, with the exact median
		card = v.Self.Model.Card()
	}
	answer := t.baselinePrediction(card, predictionSets[v.Self.ID])
	if figure := t.gradeBaseline(v, answer); isFinite(figure) {
		r.Answer = answer
		r.Always = figure
	}
	if len(predictionSets) < 2 {
		return r
	}
	if figure, members := t.ensembleScore(v.Self, predictionSets); len(members) > 1 && isFinite(figure) {
		r.Together = figure
		r.Members = members
	}
	return r
}

// isUpToDate reports whether every member of v has been asked, and the references fit their results.
func (k *Scorekeeper) isUpToDate(v *team.View) bool {
	if !k.hasAskedAll(v) {
		return false
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	_, key := k.contributors()
	return key == k.references.key || !k.isActive()
}
