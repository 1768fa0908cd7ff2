package wording

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// This file has the checks for how far a prediction can be trusted.

// extrapolation names the value of a single row that lies outside the training range of the heaviest voter.
func extrapolation(s subject) note.List {
	leader, ok := s.Extrapolates(s.first)
	if !ok || s.Rows.IsBatch() {
		return nil
	}
	v := &s.Voters[leader]
	row := s.Rows.For(v.Card.Card, v.Names)[0]
	margin, j := v.Importance.ExtraMargin(row)
	if margin == 0 { // all numbers are in range, so the cause is a date
		return note.List{note.AfterTraining.With("member", v.Name)}
	}
	if !s.MayName(v.Columns[j].Name) {
		return nil
	}
	return note.List{note.Extrapolation.With("column", v.Columns[j].Name, "value", row[j].String(), "member", v.Name)}
}

// missesRareClass warns if members that voted often miss a rare class.
func missesRareClass(s subject) note.List {
	if s.Thresholds != nil || s.isEvaluation() { // the cards have the recall without thresholds
		return nil
	}
	predicted := ""
	if !s.Rows.IsBatch() && s.first.Counted > 0 && len(s.View.Labels) > 0 {
		predicted = s.View.Labels[s.first.Label]
	}
	var recalls []string
	for i := range s.Voters {
		if v := &s.Voters[i]; v.Outcome == api.OK && !s.IsMuted(v.Member) {
			recalls = appendRecall(recalls, v.Member, v.Ballots, predicted)
		}
	}
	if recalls == nil {
		return nil
	}
	n := note.MissesRareClass.With("recalls", strings.Join(recalls, ", "))
	switch hasTable := s.View.Self.Digest != "" && !s.View.Learned.IsPacked; {
	case !s.Rows.IsBatch() && !s.first.IsClear(): // its doubt says enough
		return note.List{n.AsHint()}
	case hasTable:
		return note.List{n.WithFix(advice.Balance)}
	}
	return note.List{n.WithFix(advice.LowerThreshold)}
}

// appendRecall lists up to three models whose held-out recall of a rare class is below 50%, unless that class has just
// been predicted or ruled out. It reveals only what the cards and the votes say.
func appendRecall(recalls []string, m *team.Member, ballots []vote.Ballot, predicted string) []string {
	const limit = 3
	if m.Facts == nil || m.Facts.Rare == nil || len(recalls) == limit {
		return recalls
	}
	rare := m.Facts.Rare
	if 2*rare.Found >= rare.Rows || ml.LabelKey(rare.Label) == ml.LabelKey(predicted) {
		return recalls
	}
	if len(ballots) == 1 && rulesOutRareClass(m, ballots[0]) {
		return recalls
	}
	return append(recalls, fmt.Sprintf("%s recalls %d of %d (%.40q)", m.Name, rare.Found, rare.Rows, rare.Label))
}

// rulesOutRareClass reports whether a vote gives m's rare class less than its prior, so that even a balanced threshold
// would hardly predict it. That counts only if validation has shown that m's probabilities rank this class.
func rulesOutRareClass(m *team.Member, b vote.Ballot) bool {
	rare := m.Facts.Rare
	k := slices.IndexFunc(m.Classes, func(class string) bool { return ml.LabelKey(class) == ml.LabelKey(rare.Label) })
	if !rare.Ranks || b.LabelOnly || m.Rows == 0 || k < 0 || k >= len(b.Probabilities) {
		return false
	}
	return b.Probabilities[k] < float64(rare.Rows)/float64(m.Rows)
}

// noInterval says how to get a prediction interval. A list of rows is mostly for predict(X), which returns none.
func noInterval(s subject) note.List {
	isList := s.Rows.IsBatch() && !s.Rows.FromFile
	if isList || s.isEvaluation() || !s.HasUnknownError(s.first) {
		return nil
	}
	if s.View.Self.IsCrossValidating() && !s.View.Learned.IsPacked {
		return note.List{note.NoInterval.With("pending", true)}
	}
	return note.List{note.NoInterval.With("least", weight.MinRows).WithFix(advice.LabelRows.On(s.View.Address))}
}

// assumedProbability warns if no vote on a file rests on a probability or a known accuracy: see vote.FromLabel.
func assumedProbability(s subject) note.List {
	isMeasured := func(v consensus.Voter) bool {
		return slices.ContainsFunc(v.Ballots, func(b vote.Ballot) bool { return b.Abstain == "" && (!b.LabelOnly || v.Accuracy > 0) })
	}
	showsConfidence := s.Rows.FromFile && !s.isEvaluation() && s.Options.Method != api.Majority
	if !showsConfidence || s.Counted() == 0 || slices.ContainsFunc(s.Voters, isMeasured) {
		return nil
	}
	return note.List{note.AssumedProbability.With().WithFix(advice.ReadProbabilities)}
}
