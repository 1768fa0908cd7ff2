package consensus

import (
	"cmp"
	"context"
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/vote"
)

// maxExplainedValues limits how many values explain varies, since each costs every member several predictions.
const maxExplainedValues = 100

// explain finds the values that decide a prediction: it replaces one value at a time, and asks all members again. That works
// for every kind of model.
func (r *Round) explain(ctx context.Context) {
	c, asked, o := r.Consensus, r.Rows.Values[0], r.options
	if r.Rows.ArePictures() {
		c.Because = "Explanations need tabular data: an image has no features to vary one at a time."
		return
	}
	// Row 0 is the unchanged row, as a baseline. The first prediction cannot serve as one: members with a row limit (MaxRows)
	// voted on it, but are not asked about the changed rows.
	questions, changed := question.Rows{Names: r.Rows.Names, Values: []ml.Row{asked}}, []int{-1} // the column changed in each row
	tried := 0
	for j, v := range asked {
		if v.IsUnknown() || tried == maxExplainedValues || ml.ColumnKey(r.Rows.List[j]) == ml.ColumnKey(r.Self.Target) {
			continue
		}
		tried++
		for _, other := range r.alternatives(r.Rows.List[j], v) {
			row := slices.Clone(asked)
			row[j] = other
			questions.Values, changed = append(questions.Values, row), append(changed, j)
		}
	}
	if c.Prediction == nil || tried == 0 {
		return
	}
	o.Explain, o.OnVote, o.WaitAll, o.Internal = false, nil, true, true
	varied := Ask(ctx, r.View, questions, o)
	if names := varied.namesOf(func(v *voter) bool { return v.outcome == api.Busy }); names != nil {
		c.Notes = append(c.Notes, "too busy to take part in the explanation: "+withAnd(names))
	}
	baseline := varied.count(0)
	if baseline.counted == 0 {
		return
	}
	label := slices.Index(varied.Labels, c.Label)
	for i := 1; i < len(changed); {
		j := changed[i]
		var answers []vote.Result
		for ; i < len(changed) && changed[i] == j; i++ {
			if result := varied.count(i); result.counted > 0 { // all voters may abstain on a changed row
				answers = append(answers, result.Result)
			}
		}
		if len(answers) == 0 {
			continue
		}
		result := mean(answers)
		reason := api.Reason{Column: r.Rows.List[j], Value: asked[j], Label: c.Label}
		switch {
		case len(varied.Labels) == 0:
			reason.Prediction, reason.Label = formatAnswer(nil, 0, *c.Prediction+result.Number-baseline.Number, result.Margin)
		case label >= 0:
			share := c.Shares[c.Label] + result.Shares[label] - baseline.Shares[label]
			reason.Share = math.Round(min(max(share, 0), 1)*1e6) / 1e6
			fallthrough
		default:
			if result.Label != baseline.Label {
				reason.Label = varied.Labels[result.Label]
			}
		}
		c.Why = append(c.Why, reason)
	}
	slices.SortStableFunc(c.Why, func(a, b api.Reason) int { return cmp.Compare(effect(c, b), effect(c, a)) })
	c.Because = because(c)
}

// alternatives returns common values of a column to try instead of v, from the voters' model cards, or else one missing
// value.
func (r *Round) alternatives(column string, v ml.Value) []ml.Value {
	for _, m := range r.voters {
		if c := columnOf(m.Member, column); c != nil {
			if others := c.Alternatives(v); others != nil {
				return others
			}
		}
	}
	return []ml.Value{{}}
}

// mean averages several predictions. It picks the label by soft voting among them, so decision thresholds count.
func mean(answers []vote.Result) (all vote.Result) {
	var ballots []vote.Ballot
	for _, a := range answers {
		all.Number += a.Number / float64(len(answers))
		all.Margin += a.Margin / float64(len(answers))
		ballots = append(ballots, vote.Ballot{Label: a.Label, Probabilities: a.Shares, ByThreshold: a.ByThreshold})
	}
	if labels := len(answers[0].Shares); labels > 0 {
		return vote.Soft(ballots, labels)
	}
	return all
}

// because says in one sentence which value matters most, or which two.
func because(c *api.Consensus) string {
	if len(c.Why) == 0 {
		return ""
	}
	first := c.Why[0]
	changesClass := func(r api.Reason) bool { return r.Prediction == nil && r.Label != c.Label }
	if effect(c, first) < 0.05 && !slices.ContainsFunc(c.Why, changesClass) {
		return "No single feature decides: if any one of them changes, the prediction stays " + c.Label + "."
	}
	text := fmt.Sprintf("Mostly because %s is %s", first.Column, first.Value)
	if len(c.Why) > 1 && effect(c, c.Why[1]) > effect(c, first)/2 {
		text += fmt.Sprintf(" and %s is %s", c.Why[1].Column, c.Why[1].Value)
	}
	return text + "."
}

// effect returns how much the prediction changes when a value is replaced: the drop in the label's share or, in regression, the
// shift relative to the width of the prediction interval.
func effect(c *api.Consensus, without api.Reason) float64 {
	if without.Prediction == nil {
		return c.Shares[c.Label] - without.Share
	}
	width := math.Abs(*c.Prediction)
	if c.Interval != nil {
		width = c.Interval[1] - c.Interval[0]
	}
	return math.Abs(*without.Prediction-*c.Prediction) / max(width, math.SmallestNonzeroFloat64)
}
