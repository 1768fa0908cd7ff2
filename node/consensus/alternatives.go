package consensus

import (
	"cmp"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/shapley"
	"caucus/node/api"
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
func (r *Round) reasons(features []shapley.Feature, unchanged tally, variants []tally) (why []api.Reason) {
	c := r.Consensus
	n := len(variants) / len(features)
	for i, f := range features {
		voted := slices.DeleteFunc(slices.Clone(variants[i*n:][:n]), func(t tally) bool { return t.counted == 0 })
		if len(voted) == 0 {
			continue
		}
		result := r.mean(voted)
		reason := api.Reason{Column: r.Rows.List[f.Index], Value: r.Rows.Values[0][f.Index], Label: c.Label}
		if label := slices.Index(r.Labels, c.Label); label >= 0 {
			share := c.Shares[c.Label] + result.Shares[label] - unchanged.Shares[label]
			reason.Share = math.Round(min(max(share, 0), 1)*1e6) / 1e6
			if result.Label != unchanged.Label {
				reason.Label = r.Labels[result.Label]
			}
		} else {
			reason.Prediction, reason.Label = formatAnswer(nil, 0, *c.Prediction+result.Number-unchanged.Number, result.Margin)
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
func (r *Round) mean(tallies []tally) (all vote.Result) {
	var ballots []vote.Ballot
	for _, t := range tallies {
		all.Number += t.Number / float64(len(tallies))
		all.Margin += t.Margin / float64(len(tallies))
		ballots = append(ballots, vote.Ballot{Label: t.Label, Probabilities: t.Shares, ByThreshold: t.ByThreshold})
	}
	if len(r.Labels) > 0 {
		return r.thresholds.Apply(ballots, vote.Soft(ballots, len(r.Labels)))
	}
	return all
}
