package validation

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/team/compare"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// labelled returns the rows that were labelled at this node or by the members in --labels-from, and the
// hidden test's. It skips test rows whose answer no model can give, such as a label unknown to the team, and the
// test votes of models that have changed since.
func (e *Evidence) labelled() []Row {
	test := slices.DeleteFunc(slices.Clone(e.Test), func(row Row) bool { return math.IsNaN(row.Number) })
	for j, m := range e.View.Voters {
		for k := 0; k < len(test) && e.HasChanged.Has(m.ID); k++ {
			test[k].Votes = slices.Clone(test[k].Votes)
			test[k].Votes[j] = NoVote
		}
	}
	return slices.Concat(test, e.PeerLabelled, e.Labelled)
}

// withTwoDigits rounds voting weights that were fitted on a hidden test. Every ensemble prediction shows the weights, and their
// full precision would reveal individual targets of the test.
func withTwoDigits(t team.LearnedWeights) team.LearnedWeights {
	t.Power, t.Margin = ml.RoundSignificant(t.Power, 2), ml.RoundSignificant(t.Margin, 2)
	for id, learned := range t.Of {
		t.Of[id] = ml.RoundSignificant(learned, 2)
	}
	return t
}

// learn fits each voter's weight, and calibrates the ensemble prediction.
func (r *Result) learn() team.LearnedWeights {
	v := r.View
	learned := r.learnWeights(slices.Concat(r.labelled(), r.table))
	learned.Muted, learned.Verdicts = r.mute(r.verdicts)
	whole := r.validationSet(vote.Rank, r.labelled(), 1, r.factors(learned)) // rows that all voters were asked about
	if r.allShareTable() {
		whole = append(whole, r.validationSet(vote.LowerWeight, r.table, 2, r.factors(learned))...)
	} else if len(r.Centroids) == 0 {
		whole = append(whole, r.validationSet(vote.Rank, sampleOf(r.table), 1, r.factors(learned))...)
	}
	learned.Power = whole.FitPower(len(v.Labels), v.Formula().Skew)
	if v.Self.Number != nil && len(whole) >= weight.MinRows {
		learned.Margin = ml.ErrorBound(whole.Scores(whole.EnsemblePredictions(weight.Formula{})))
	}
	best := 0
	for j, m := range v.Voters {
		if learned.Effective(m, compare.Mismatch{}) > learned.Effective(v.Voters[best], compare.Mismatch{}) {
			best = j
		}
		level := r.credibility[j]
		isFlattered := level == randomFolds && m.HasOurFolds()
		if isFlattered || level == suspectedLeak || level == refuted {
			learned.Disbelieved = append(learned.Disbelieved, m.ID)
		}
	}
	if learned.Of[v.Voters[best].ID] >= weight.HighLearnedWeight {
		learned.Best = v.Voters[best].ID
	}
	learned.Reason = r.reason(best, learned.Best != "").Text
	return learned
}

func (r *Result) allShareTable() bool {
	for j, m := range r.View.Voters {
		if m.CanVote() && !failsOwnCheck(m) && !r.credibility[j].origin(OriginOnTrainingRows(m)).Allows(vote.LowerWeight) {
			return false
		}
	}
	return true
}

// learnWeights fits the voters' weights on "proven" votes: those on rows that the voter is known not to have trained on.
// Unproven votes, such as the out-of-fold votes that an owner reports, may look better than they are. So they cannot
// lift a member above the best proven member or the baseline (see reportedCeilings), but they lower its weight if they
// are worse. A member with no usable votes gets the default weight.
func (r *Result) learnWeights(rows []Row) team.LearnedWeights {
	voters, learned := r.View.Voters, team.LearnedWeights{Of: map[identity.ID]float64{}, CopyOf: r.copyOf}
	proven := r.validationSet(vote.RaiseWeight, rows, 2, r.equalFactors())
	weights := proven.FitWeights(len(voters))
	r.stack(proven, weights)
	var unproven []int
	best := 0 // among the voters with leak-free votes, the one with the most weight; this node if there is none
	for j := range voters {
		isUnproven := func(row Row) bool {
			return r.isUsable(vote.LowerWeight, row, j) && !r.isUsable(vote.RaiseWeight, row, j)
		}
		if slices.ContainsFunc(rows, isUnproven) {
			unproven = append(unproven, j)
		} else if r.anyUsable(vote.RaiseWeight, rows, j) && (weights[j] > weights[best] || slices.Contains(unproven, best)) {
			best = j
		}
	}
	if unproven != nil {
		claimed, bestWeight := r.validationSet(vote.LowerWeight, rows, 2, r.equalFactors()).FitWeights(len(voters)), weights[best]
		ceilings := r.reportedCeilings(rows)
		for _, j := range unproven {
			ceiling := max(bestWeight, weights[j], bestWeight*ceilings[j]/ceilings[best])
			weights[j] = min(ceiling, bestWeight*claimed[j]/claimed[best])
		}
	}
	r.lowerByUpperBounds(weights, rows, best)
	r.capRandomFolds(weights, rows)
	r.lowerLeaks(weights, rows)
	for j, m := range voters {
		learned.Of[m.ID] = weights[j] * float64(len(weights)) / floats.Sum(weights)
	}
	return learned
}

// stack refits the weights of the stacked voters. Stacking fits what a vote counts in the end, which for a copy is only a
// part of its weight.
func (r *Result) stack(set weight.ValidationSet, learned []float64) {
	voters := r.stacked()
	seats := r.seats()
	for _, j := range voters {
		learned[j] *= seats[j]
	}
	set.Stack(learned, voters)
	for _, j := range voters {
		learned[j] /= seats[j]
	}
}

// stacked returns the voters whose weights are fitted by stacking: all with leak-free votes on this node's training table.
// It returns nil unless one of them is a Python notebook's model that passed the leak check. Stacking is for that case: a
// notebook engineers its own features, so its model can be far better than the rest.
func (r *Result) stacked() (voters []int) {
	hasNotebook := false
	for j, m := range r.View.Voters {
		if m.CanVote() && r.anyUsable(vote.RaiseWeight, r.table, j) {
			voters, hasNotebook = append(voters, j), hasNotebook || r.passedLeakCheck(m)
		}
	}
	if !hasNotebook {
		return nil
	}
	return voters
}

// score returns how many rows a voter answered, how many it got right, and its mean absolute error.
func score(set weight.ValidationSet, voter int) (w api.MemberWeight) {
	for _, row := range set {
		b := row.Votes[voter]
		if b.Abstain != "" {
			continue
		}
		w.Counted++
		w.Error += (math.Abs(b.Predicted()-row.Number) - w.Error) / float64(w.Counted)
		if b.Label == row.Label {
			w.Correct++
		}
	}
	return w
}

// reason explains the weights to the user. best is the most trusted voter, and leads says whether it is clearly ahead.
func (r *Result) reason(best int, leads bool) note.Note {
	shared, labelled := r.validationSet(vote.LowerWeight, r.table, 2, r.equalFactors()), r.validationSet(vote.LowerWeight, r.labelled(), 1, r.equalFactors())
	all := slices.Concat(labelled, shared)
	scores, isRight := r.scores(all), func(m api.MemberWeight) bool { return m.Correct > 0 }
	kind := note.MostTrusted
	switch {
	case len(all) == 0:
		return note.Untaught.With("labelled", r.LabelledCount, "taught", len(r.PeerLabelled) > 0)
	case r.View.Self.Number == nil && !slices.ContainsFunc(scores, isRight):
		kind = note.NobodyRight
	case !leads:
		kind = note.EqualTrust
	case isBeaten(scores, best) || isBeaten(r.scores(labelled), best): // the most trusted voter need not be the most accurate
		kind = note.ByHelp
	case r.isTied(scores, best):
		kind = note.ByHelp
	}
	name := r.View.Voters[best].Name
	return kind.With("member", name, "rows", len(all), "shared", shared != nil, "taught", len(r.PeerLabelled) > 0)
}

func (r *Result) scores(set weight.ValidationSet) (scores []api.MemberWeight) {
	for j := range r.View.Voters {
		scores = append(scores, score(set, j))
	}
	return scores
}

// isTied reports whether another voter's score is displayed like that of the given one.
func (r *Result) isTied(scores []api.MemberWeight, voter int) bool {
	displayed := func(m api.MemberWeight) string {
		if r.View.Self.Number != nil {
			return note.FormatError(m.Error)
		}
		return note.Percent(float64(m.Correct) / float64(m.Counted))
	}
	for j, m := range scores {
		if j != voter && m.Counted > 0 && displayed(m) == displayed(scores[voter]) {
			return true
		}
	}
	return false
}

// isBeaten reports whether another voter has a higher accuracy or a lower error than the given one.
func isBeaten(scores []api.MemberWeight, voter int) bool {
	its := scores[voter]
	return slices.ContainsFunc(scores, func(m api.MemberWeight) bool {
		return m.Counted > 0 && (m.Correct*its.Counted > its.Correct*m.Counted || m.Error < its.Error)
	})
}
