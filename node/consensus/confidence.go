package consensus

import (
	"cmp"
	"fmt"
	"math"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
	"caucus/node/vote/weight"
)

// doubt returns why the prediction for a row is uncertain, or "" if it is clear. Every "clear" flag in a reply comes from here.
func (r *Round) doubt(row int, t tally) string {
	if doubt := r.doubtAboutVotes(row, t); doubt != "" {
		return doubt
	}
	return r.heaviestVoterDoubt(t)
}

// doubtAboutVotes returns what makes the votes on a row inconclusive, or "".
func (r *Round) doubtAboutVotes(row int, t tally) string {
	switch loss := r.missingColumnsDoubt(row, t); {
	case t.counted == 0:
		return "nobody voted"
	case r.isMinorityOf(r.expected() + r.justGone):
		return "too few members voted"
	case r.skippedDoubt(row) != "":
		return r.skippedDoubt(row)
	case r.rangeDoubt(row) != "":
		return r.rangeDoubt(row)
	case loss != "":
		return loss
	case !slices.ContainsFunc(r.voters, func(v voter) bool { return v.voted(row) && v.ballots[row].MissingShare < 1-weight.Negligible }):
		return "no voter got a value that it knows"
	case r.expert != "":
		return "the member trained on the most similar rows is missing"
	case len(r.Labels) == 0:
		return r.doubtAboutNumber(row, t)
	case t.Label != t.anyone.Label:
		return "for anyone's rows, the ensemble predicts " + r.Labels[t.anyone.Label]
	case !slices.ContainsFunc(r.voters, func(v voter) bool { return v.voted(row) && r.Labels[t.Label] != onlyLabel(v) }):
		return "the voters were trained on no other class"
	}
	against := r.dissenters(row, t, func(b vote.Ballot) bool { return b.Label != t.Label })
	share := roundToPercent(t.confidence())
	if share >= api.MinClearShare {
		return against
	}
	text := fmt.Sprintf("the probability is only %.0f%%", 100*share)
	if r.options.Method == api.Majority {
		text = fmt.Sprintf("it has only %.0f%% of the votes", 100*share)
	}
	if against != "" {
		text += ", and " + against
	}
	return text
}

func onlyLabel(v voter) string {
	if len(v.LabelIndexes) != 1 {
		return ""
	}
	return v.Classes[v.LabelIndexes[0]]
}

func (r *Round) doubtAboutNumber(row int, t tally) string {
	switch {
	case r.extrapolatingVoter(row, t) != nil:
		return "the row is outside the training range of " + r.extrapolatingVoter(row, t).Name
	case r.options.For != api.ForMe && r.anyone(t) != nil:
		return "for anyone's rows, the ensemble predicts " + ml.Thousands(r.anyone(t).Label)
	case t.Agreement < api.MinClearAgreement:
		return "the members' predictions are far apart"
	case r.hasUnknownError(row, t):
		return "its error has not been measured"
	}
	return r.dissenters(row, t, func(b vote.Ballot) bool { return t.Margin > 0 && math.Abs(b.Number-t.Number) > t.Margin })
}

// hasUnknownError reports whether a predicted number has no interval, and not because its models are exact.
func (r *Round) hasUnknownError(row int, t tally) bool {
	isExact := func(v voter) bool {
		isMeasured := v.voted(row) && (v.Number.Error > 0 || v.Tested > 0)
		return isMeasured && v.ballots[row].Margin == 0
	}
	return len(r.Labels) == 0 && t.counted > 0 && t.Margin == 0 && !slices.ContainsFunc(r.voters, isExact)
}

// intervalNote says how to get a prediction interval, if the first row has none.
func (r *Round) intervalNote() []string {
	if len(r.Labels) > 0 || !r.hasUnknownError(0, r.count(0)) {
		return nil
	}
	if r.Self.IsCrossValidating() && !r.Learned.IsPacked {
		return []string{"there is no prediction interval yet, since cross-validation is still running"}
	}
	const text = "there is no prediction interval, since the error has not been measured. " +
		"To measure it, give a node at least %d labelled rows that no model was trained on: caucus label FILE.csv"
	return []string{fmt.Sprintf(text, weight.MinRows)}
}

// dissenters names the members that disagree with the prediction and have at least half of the average weight.
func (r *Round) dissenters(row int, t tally, disagrees func(vote.Ballot) bool) string {
	var predictions, others []string
	names := map[string][]string{} // by prediction
	for i := range r.voters {
		if v := &r.voters[i]; t.weights[i] >= 0.5/float64(t.counted) && disagrees(v.ballots[row]) {
			b := v.ballots[row]
			_, text := formatAnswer(r.Labels, b.Label, b.Predicted(), b.Margin)
			if names[text] == nil {
				predictions = append(predictions, text)
			}
			names[text] = append(names[text], v.Name)
		}
	}
	for _, text := range predictions {
		others = append(others, phrase.Few(names[text])+" "+predicts(len(names[text]), text))
	}
	return phrase.Names(others)
}

// extrapolatingVoter returns the voter with the highest weight if the row lies so far outside its training range that the
// predicted number may be off by more than the usual margin of error. Otherwise it returns nil.
func (r *Round) extrapolatingVoter(row int, t tally) *voter {
	v := &r.voters[slices.Index(t.weights, slices.Max(t.weights))]
	if !v.voted(row) || t.Margin == 0 {
		return nil
	}
	if b := v.ballots[row]; b.ExtraMargin*slices.Max(t.weights) > min(t.Margin/2, cmp.Or(b.Margin, t.Margin)) {
		return v
	}
	return nil
}

// extrapolationNote names the value that lies outside the training range of the voter with the highest weight, if any.
func (r *Round) extrapolationNote(t tally) []string {
	v := r.extrapolatingVoter(0, t)
	if v == nil {
		return nil
	}
	row := r.Rows.For(v.Card.Card, v.Names)[0]
	margin, j := v.Importance.ExtraMargin(row)
	if margin == 0 { // all numbers are in range, so the cause is a date after the training period
		return []string{"the date is after the training period of " + v.Name + ", whose model is much worse on later dates"}
	}
	const text = "%s %v is outside the training range of %s, which has the most weight. This extrapolation may be far off"
	return []string{fmt.Sprintf(text, v.Columns[j].Name, row[j], v.Name)}
}

// confidence returns the share of the winning label or, in regression, the voters' agreement. It is from 0 to 1.
func (t tally) confidence() float64 {
	switch {
	case t.counted == 0:
		return 0
	case len(t.Shares) == 0:
		return t.Agreement
	}
	return t.Shares[t.Label]
}

// unmeasuredNote warns in a submission of members who lend predictions and have other training rows. Nothing compares them with
// this node's model, so in a competition one deleted row can cost the best model all its weight.
func (r *Round) unmeasuredNote() []string {
	if r.options.For != api.ForAnyone || r.Labelled > 0 {
		return nil
	}
	var names []string
	allHaveIDs := r.Self.RowIDs != nil
	for _, v := range r.voters {
		if v.outcome == api.OK && v.LentAnswers > 0 && v.Match == team.OtherTable {
			names, allHaveIDs = append(names, v.Name), allHaveIDs && v.RowIDs != nil
		}
	}
	if names == nil {
		return nil
	}
	advice := "In a competition, all should train on the same rows, or each set --id " + cmp.Or(r.Self.IDColumn(), "COLUMN")
	if allHaveIDs {
		advice = "Your ids mean other rows, or you have too few in common: a join needs about 100, and 80% of each table"
	}
	return []string{"your training table differs from that of " + phrase.Few(names) + ", so a better model gets no more weight. " +
		advice}
}
