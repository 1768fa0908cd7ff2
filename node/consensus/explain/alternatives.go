package explain

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/shapley"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/vote"
)

// withAlternatives returns n variants of row for each feature, in which only that feature has another value.
func withAlternatives(row ml.Row, source shapley.Source, features []shapley.Feature, n int) (rows []ml.Row) {
	for _, f := range features {
		for _, other := range source.Alternatives(f.Column, row[f.Index], n) {
			variant := slices.Clone(row)
			variant[f.Index] = other
			rows = append(rows, variant)
		}
	}
	return rows
}

// reasons returns the field "why" of a reply: the mean prediction for each feature's alternatives. variants has the results
// for the rows of withAlternatives, and unchanged that of the same voters for the asked row. Those may be fewer than in the
// reply, so only the difference counts.
func (e explainer) reasons(features []shapley.Feature, unchanged consensus.Result, variants []consensus.Result) (why []api.Reason) {
	c := e.answer
	n := len(variants) / len(features)
	for i, f := range features {
		voted := slices.DeleteFunc(slices.Clone(variants[i*n:][:n]), func(t consensus.Result) bool { return t.Counted == 0 })
		if len(voted) == 0 {
			continue
		}
		result := e.mean(voted)
		reason := api.Reason{Column: e.round.Rows.List[f.Index], Value: e.round.Rows.Values[0][f.Index], Label: c.Label}
		if label := slices.Index(e.round.View.Labels, c.Label); label >= 0 {
			share := c.Shares[c.Label] + result.Shares[label] - unchanged.Shares[label]
			reason.Share = math.Round(min(max(share, 0), 1)*1e6) / 1e6
			if result.Label != unchanged.Label {
				reason.Label = e.round.View.Labels[result.Label]
			}
		} else {
			reason.Prediction, reason.Label = reply.Answer(nil, 0, *c.Prediction+result.Number-unchanged.Number, result.Margin)
		}
		why = append(why, reason)
	}
	effect := func(reason api.Reason) float64 {
		if reason.Prediction == nil {
			return c.Shares[c.Label] - reason.Share
		}
		return math.Abs(*reason.Prediction - *c.Prediction)
	}
	slices.SortStableFunc(why, func(a, b api.Reason) int { return cmp.Compare(effect(b), effect(a)) })
	return why
}

// mean averages several predictions. It picks the class by soft voting among them, so decision thresholds count.
func (e explainer) mean(results []consensus.Result) (all vote.Result) {
	var ballots []vote.Ballot
	for _, t := range results {
		all.Number += t.Number / float64(len(results))
		all.Margin += t.Margin / float64(len(results))
		ballots = append(ballots, vote.Ballot{Label: t.Label, Probabilities: t.Shares, ByThreshold: t.ByThreshold})
	}
	if len(e.round.View.Labels) > 0 {
		return e.round.Thresholds.Apply(ballots, vote.Soft(ballots, len(e.round.View.Labels)))
	}
	return all
}
