package reply

import (
	"fmt"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
)

// Batch builds the reply to a request with many rows, with an ensemble prediction for each.
func Batch(r *consensus.Round) api.Batch {
	results := r.CountAll()
	b := api.Batch{
		Results:        make([]api.Result, len(results)),
		Classes:        r.View.Labels,
		Status:         r.Status(r.Expected(), false),
		Method:         r.Options.Method,
		Invited:        len(r.Voters),
		NotJoined:      r.Options.NotJoined,
		Votes:          BatchVotes(r, nil, results),
		Missing:        r.Offline(),
		Noted:          api.NewNoted(wording.Notes(r, results[0])),
		Round:          r.ID,
		ElapsedMS:      Milliseconds(r.Elapsed),
		WeightsPending: r.Options.WeightsPending,
	}
	selfWeight := 0.0
	for i, result := range results {
		b.Results[i] = resultOf(r, result)
		selfWeight += result.SelfWeight / float64(len(results))
		if result.Counted == 0 {
			b.Status = api.StatusUnsure
		}
	}
	weights := make([]float64, len(b.Votes))
	for i := range b.Votes {
		weights[i] = b.Votes[i].Weight
		addPredictions(&b.Votes[i], r, i, results)
	}
	b.Reason = wording.Reason(r, selfWeight, weights)
	b.Summary = wording.BatchSummary(&b, r.Expected())
	return b
}

func resultOf(r *consensus.Round, result consensus.Result) api.Result {
	out := api.Result{
		Shares:    result.Shares,
		Counted:   result.Counted,
		Unanimous: result.Unanimous,
		Agreement: roundToPercent(result.Agreement),
		Anyone:    anyone(r, result),
		Clear:     result.IsClear(),
	}
	if result.Label >= 0 {
		out.Prediction, out.Label = Answer(r.View.Labels, result.Label, result.Number, result.Margin)
		out.Interval = r.Interval(result)
	}
	return out
}

// addPredictions adds a voter's prediction for each row to its entry.
func addPredictions(out *api.BatchVote, r *consensus.Round, voter int, results []consensus.Result) {
	v := &r.Voters[voter]
	for row := range results {
		if r.Options.Show {
			out.Weights = append(out.Weights, roundToPercent(results[row].VoterWeights[voter]))
		}
		switch isNumber := len(r.View.Labels) == 0; {
		case v.Outcome != api.OK:
		case isNumber && v.Voted(row):
			out.Predictions = append(out.Predictions, new(v.Ballots[row].Predicted()))
		case isNumber:
			out.Predictions = append(out.Predictions, nil)
		case v.Voted(row):
			out.Labels = append(out.Labels, v.Ballots[row].Label)
		default:
			out.Labels = append(out.Labels, -1)
		}
	}
}

// BatchVotes returns each member's outcome and mean weight for a batch, without its predictions. earlier is the result for
// the previous parts of the same file: a member that failed there still counts as failed.
func BatchVotes(r *consensus.Round, earlier []api.BatchVote, results []consensus.Result) []api.BatchVote {
	votes, weights := make([]api.BatchVote, len(r.Voters)), make([]float64, len(r.Voters))
	for _, t := range results {
		floats.Add(weights, t.VoterWeights)
	}
	for i, v := range r.Voters {
		votes[i] = api.BatchVote{
			Node: string(v.ID), Name: v.Name, Model: v.Kind, Outcome: v.Outcome, Reason: v.Reason, Down: v.Down,
			MS: Milliseconds(v.Took), Copy: v.LentAt,
		}
		if v.Outcome == api.OK {
			votes[i].Weight = weights[i] / floats.Sum(weights)
			if v.WasBusyForSome() {
				votes[i].Reason = "its model server was too busy for some rows"
			}
		}
		for _, e := range earlier {
			if e.Node == string(v.ID) && votes[i].Reason == "" {
				votes[i].Reason = e.Reason
			}
			if e.Node == string(v.ID) && e.Outcome != api.OK {
				votes[i].Outcome = e.Outcome
				votes[i].Reason = e.Reason
				votes[i].Down = e.Down
			}
		}
	}
	return votes
}

// NonVoters lists the voters that did not vote, and why.
func NonVoters(r *consensus.Round) string {
	var missing []string
	for _, v := range r.Voters {
		if v.Outcome != api.OK {
			missing = append(missing, fmt.Sprintf("%s (%s: %s)", v.Name, v.Outcome, v.Reason))
		}
	}
	return strings.Join(missing, ", ")
}

// Absent is like NonVoters, but also lists the members that the round did not ask, for the error about a missed quorum.
func Absent(r *consensus.Round) string {
	var absent []string
	if invited := NonVoters(r); invited != "" {
		absent = append(absent, invited)
	}
	for _, m := range r.View.Known() {
		switch {
		case m.OtherTask == "":
		case !r.Options.IsOwner && r.View.HasOtherTarget(m):
			absent = append(absent, m.Name+" (excluded: it has another target)")
		default:
			absent = append(absent, fmt.Sprintf("%s (excluded: %s)", m.Name, m.OtherTask))
		}
	}
	for _, name := range r.Away.Names {
		absent = append(absent, name+" (offline)")
	}
	return strings.Join(absent, ", ")
}
