package validation

import (
	"slices"

	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/scoring/metrics"
	"caucus/node/team"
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

// addVerdict compares the ensemble with this node's model, on the rows and with the figures of the leaderboard. A hidden
// test takes no part, since the figures could reveal its targets.
func (r *Result) addVerdict() {
	onOwnRows := *r
	onOwnRows.Test = nil
	w := &r.Own.Worth
	w.Verdict = api.Unknown
	var found note.List
	if rows, _ := onOwnRows.scoredRows(); onOwnRows.countRanked(rows) > 1 {
		board := onOwnRows.NewLeaderboardBuilder("", "")
		board.sums.SkipsWithout = true
		board.addCrossValidated(rows)
		board.setScope()
		r.rememberScores(board.sums.Evaluation())
		if tested, ok := board.sums.Worth(); ok {
			tested.State, tested.SelfWeight, tested.Choice = w.State, w.SelfWeight, w.Choice
			*w = tested
			r.Own.RestsOnFewRows = restsOnFewRows(board.sums.ClassRows(), r.View.Self.Least)
			found = append(found, note.Figures.With("rows", w.Rows, "metric", w.Metric, "alone", w.MetricAlone, "team", w.MetricTogether))
		}
	}
	if len(r.View.Self.Labels) == 1 && w.Metric != metric.AUC && w.Metric != metric.BalancedAccuracy {
		*w = api.Worth{State: api.Measured, Verdict: api.Unknown, SelfWeight: w.SelfWeight, Text: note.OneLabel.With().Text}
		return
	}
	found = append(found, metrics.OnOwnModel[w.Verdict].With())
	if unscored, ok := r.onlyOnCentroids(); ok && w.Rows == 0 && len(r.Centroids) > 0 {
		w.Advice = unscored.String()
		w.Fix = unscored.Fix
		found = append(found, unscored)
	}
	w.Text = found.Join()
}

// WouldGainFromTable reports whether the verdict is not clear, and rests on fewer labelled rows than the table has.
func (r *Result) WouldGainFromTable() bool {
	_, about := r.scoredRows()
	return about == note.OnLabelled && r.Own.Verdict == api.Unknown && r.TableRows > len(r.Labelled)
}

// labelsNeeded returns how many more rows the user must label for a verdict, or 0 if that is not what it lacks.
func (r *Result) labelsNeeded() int {
	switch w := r.Own.Worth; {
	case w.Rows > 0:
	case w.Advice != "":
		return max(0, weight.MinRows-len(r.Labelled))
	case r.TableRows < weight.MinRows:
		return max(0, weight.MinRows-len(r.Labelled)-r.TableRows)
	}
	return 0
}

// restsOnFewRows reports whether an AUC or a balanced accuracy could reveal single rows, because all classes but the
// largest have fewer than minRows.
func restsOnFewRows(classRows []int, minRows int) bool {
	return len(classRows) > 1 && classRows[1] < minRows
}
