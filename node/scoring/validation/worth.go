package validation

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/node/api"
	"caucus/node/consensus/wording"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

func notMeasured(why note.Note) team.OwnValidation {
	worth := api.Worth{State: api.NotMeasured, Verdict: api.Unknown, Text: why.String(), Fix: why.Fix}
	return team.OwnValidation{Worth: worth}
}

// whyNobody explains to the user why no teammate took part in the evaluation on this node's rows.
func (r *Result) whyNobody(own team.OwnValidation) note.Note {
	anybody := func(is func(*team.Member) bool) bool {
		return slices.ContainsFunc(r.View.Voters[1:], func(m *team.Member) bool { return m.CanVote() && is(m) })
	}
	switch {
	case r.Failed:
		return note.Unanswered.With()
	case len(own.Mismatches) > 0:
		return note.OtherLabels.With()
	case anybody(r.Learned.FailsAudit), anybody((*team.Member).FailsSelfCheck):
		return note.AllMuted.With()
	case anybody(func(m *team.Member) bool { return m.Match >= team.SameCentroids }):
		return note.SameRows.With()
	case anybody(func(m *team.Member) bool { return m.MaxRows > 0 }):
		return note.FewVotes.With()
	case anybody(func(m *team.Member) bool { return !m.HasLentModel() && r.View.Self.Groups == nil }):
		if r.Remedy != nil {
			return note.NoGroups.With().WithFix(*r.Remedy)
		}
		return note.NoGroups.With()
	case anybody((*team.Member).CanVote):
		return note.AllAbstain.With()
	}
	return note.NoTeammate.With()
}

// worth reports whether the team predicts better than this node's model alone. Both lists hold the ensemble's predictions: personal
// gives this node's own vote its extra weight (selfWeight), and anyone does not.
func (r *Result) worth(
	set weight.ValidationSet, selfWeight float64, anyone, personal []vote.Result, onMeans bool,
) api.Worth {
	v := r.View
	w := api.Worth{State: api.Measured, Verdict: api.Unknown, SelfWeight: selfWeight}
	if !slices.ContainsFunc(set, func(row weight.Row) bool { return row.Label != set[0].Label }) && len(v.Self.Labels) == 1 {
		w.Text = note.OneLabel.With().Text
		return w
	}
	if v.For == api.ForAnyone {
		personal = anyone
	}
	score := func(answers []vote.Result) float64 { return stat.Mean(set.Scores(answers), nil) }
	var found note.List
	better := 0
	if countTeamRows(set) >= weight.MinRows {
		scored := w
		scored.Rows, scored.Number = len(set), v.Self.Number != nil
		scored.Alone, scored.Together, scored.Anyone = score(set.OwnPredictions()), score(personal), score(anyone)
		shown, verdict := figures(scored, set.Compare(anyone))
		// Scores on cluster means are too low, so they are not shown. Only a "team is worse" verdict is kept: on real data, just
		// 19 of 44 "team is better" verdicts held for new rows.
		if onMeans {
			better = min(verdict, 0)
		} else {
			w, found, better = scored, append(found, shown), verdict
		}
	}
	switch {
	case better > 0:
		w.Verdict, found = api.Better, append(found, note.Better.With())
	case better < 0:
		w.Verdict, found = api.Worse, append(found, note.Worse.With("way", bias(set, anyone), "target", cmp.Or(v.Self.Target, "such rows")))
	default:
		found = append(found, note.CannotTell.With())
	}
	if unscored, ok := r.onlyOnCentroids(); ok && onMeans {
		w.Advice = unscored.String()
		w.Fix = unscored.Fix
		found = append(found, unscored)
	}
	if choiceMatters := better < 0 || selfWeight >= 0.5; choiceMatters && v.For == "" {
		w.Choice = wording.Choice().String()
	}
	w.Text = found.Join()
	return w
}

// countTeamRows returns the number of rows on which a teammate has voted. The others show only this node's model.
func countTeamRows(set weight.ValidationSet) (rows int) {
	isReal := func(b vote.Ballot) bool { return b.Abstain == "" && b.Origin != vote.StandIn }
	for _, row := range set {
		if slices.ContainsFunc(row.Votes[1:], isReal) {
			rows++
		}
	}
	return rows
}

// figures returns the sentence with the scores behind a verdict (positive: the team is better, negative: worse). It resets
// the verdict to 0 if the rounded scores do not support it.
func figures(w api.Worth, better int) (_ note.Note, verdict int) {
	team := w.Together
	if better < 0 {
		team = w.Anyone
	}
	gain, shown := team-w.Alone, note.Percent
	if w.Number {
		gain, shown = -gain, note.FormatError
	}
	if better != 0 && (gain*float64(better) <= 0 || shown(team) == shown(w.Alone)) {
		return figures(w, 0)
	}
	sentence := note.Figures.With("rows", w.Rows, "number", w.Number, "alone", w.Alone, "team", team, "anyone", better < 0)
	return sentence, better
}

// bias returns "higher" or "lower" if the team's predictions mostly err in that direction, and "" otherwise.
func bias(set weight.ValidationSet, answers []vote.Result) string {
	high, off := 0.0, 0.0
	for k, row := range set {
		high += answers[k].Number - row.Number
		off += math.Abs(answers[k].Number - row.Number)
	}
	if math.Abs(high) <= 0.75*off {
		return ""
	}
	return map[bool]string{true: "higher", false: "lower"}[high > 0]
}
