// Package reply builds the replies of /consensus and /predict from a round, its results and their wording.
package reply

import (
	"math"
	"slices"
	"time"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
)

// Consensus builds the reply to a request with one row.
func Consensus(r *consensus.Round, result consensus.Result) *api.Consensus {
	notes := wording.Notes(r, result)
	c := &api.Consensus{
		Target:     r.View.Self.Target,
		Close:      result.Close,
		SelfWeight: roundToPercent(result.SelfWeight),
		Anyone:     anyone(r, result),
		Status:     r.Status(r.Expected(), result.Tie),
		Clear:      result.IsClear(),
		Doubt:      wording.Doubt(r, result),
		Method:     r.Options.Method,
		Reason:     wording.Reason(r, result.SelfWeight, result.VoterWeights),
		Invited:    len(r.Voters),
		Counted:    result.Counted,
		Unanimous:  result.Unanimous && result.Counted > 0,
		Shares:     ByClass(r.View.Labels, result.Shares, result.IsExact),
		Agreement:  roundToPercent(result.Agreement),
		Votes:      Votes(r, result),
		Missing:    r.Offline(),
		Expert:     r.Expert,
		Noted:      api.NewNoted(notes),
		Advice:     notes.Fixes(),
		Round:      r.ID,
		ElapsedMS:  Milliseconds(r.Elapsed),
	}
	if result.Label >= 0 {
		c.Prediction, c.Label = Answer(r.View.Labels, result.Label, result.Number, result.Margin)
		c.Interval = r.Interval(result)
		c.Uncalibrated = uncalibrated(r, result)
	}
	if c.Anyone != nil {
		c.Anyone.Text = wording.ForAnyone(r, result)
	}
	c.Summary = wording.Summary(r, c, result)
	return c
}

// anyone returns the prediction without self weight, or nil if that hardly differs.
func anyone(r *consensus.Round, result consensus.Result) *api.Anyone {
	if !result.DiffersForAnyone() {
		return nil
	}
	prediction, label := Answer(r.View.Labels, result.Anyone.Label, result.Anyone.Number, result.Anyone.Margin)
	return &api.Anyone{Prediction: prediction, Label: label}
}

// uncalibrated returns the votes' weighted mean probability of the class that is predicted for a single row. It returns
// 0 if the ensemble's probability is the same whole percentage, if the method does not average probabilities, or if
// a vote has none, so that a reader could not check the mean.
func uncalibrated(r *consensus.Round, result consensus.Result) float64 {
	if len(r.View.Labels) == 0 || result.Counted < 2 || r.Options.Method == api.Majority {
		return 0
	}
	mean := 0.0
	for i := range r.Voters {
		switch v := &r.Voters[i]; {
		case !v.Voted(0):
		case v.Ballots[0].LabelOnly:
			return 0
		default:
			mean += result.VoterWeights[i] * v.Ballots[0].Probabilities[result.Label]
		}
	}
	calibrated := result.Shares[result.Label]
	if math.Abs(mean-calibrated) < wording.TieTolerance || roundToPercent(mean) == roundToPercent(calibrated) {
		return 0
	}
	return roundToPercent(mean)
}

// Votes lists each member's vote or failure, for the reply to a request with one row.
func Votes(r *consensus.Round, result consensus.Result) []api.Vote {
	votes := make([]api.Vote, len(r.Voters))
	for i := range r.Voters {
		votes[i] = voteOf(r, &r.Voters[i])
		votes[i].Weight = result.VoterWeights[i]
	}
	if r.Locations != nil {
		addSimilarity(votes, r.Locations[0].Similarity)
	}
	if r.Options.IsOwner && result.Untrimmed != nil {
		for i, weight := range r.ByVoter(0, result.Untrimmed) {
			votes[i].UntrimmedWeight = weight
			votes[i].IsTrimmed = votes[i].Weight < weight/2
		}
	}
	return votes
}

func voteOf(r *consensus.Round, v *consensus.Voter) api.Vote {
	out := api.Vote{
		Node: string(v.ID), Name: v.Name, Model: v.Kind, Outcome: v.Outcome, Reason: v.Reason, Down: v.Down,
		MS: Milliseconds(v.Took), Copy: v.LentAt, Skipped: v.Skipped,
	}
	if v.NotNeeded {
		out.Needed = new(bool)
	}
	if v.Outcome != api.OK {
		return out
	}
	b, classes := &v.Ballots[0], r.View.Labels
	if b.MissingShare > 0 {
		out.Read = new(roundToPercent(1 - b.MissingShare))
	}
	if b.MissingShare > 0.1 || v.LacksKeyColumn {
		out.Lacks = slices.DeleteFunc(slices.Clone(v.Lacks), func(name string) bool { return !r.MayName(name) })
	}
	out.Label = wording.Label(classes, b.Label, b.Predicted(), b.Margin)
	if len(classes) == 0 {
		out.Prediction = new(b.Predicted())
	} else if !b.LabelOnly {
		out.Probabilities = ByClass(classes, b.Probabilities, b.Custom)
	}
	return out
}

// addSimilarity gives each vote that was cast its share of their similarities.
func addSimilarity(votes []api.Vote, similarity []float64) {
	total := 0.0
	for i := range votes {
		if votes[i].Outcome == api.OK {
			total += similarity[i]
		}
	}
	for i := range votes {
		if votes[i].Outcome == api.OK && total > 0 {
			votes[i].Knows = similarity[i] / total
		}
	}
}

// ByClass names the shares. Unless exact is set, it rounds them to six decimals.
func ByClass(labels []string, shares []float64, exact bool) map[string]float64 {
	named := make(map[string]float64, len(shares))
	for i, x := range shares {
		if !exact {
			x = math.Round(x*1e6) / 1e6
		}
		named[labels[i]] = x
	}
	return named
}

func roundToPercent(x float64) float64 { return math.Round(x*100) / 100 }

// Answer returns a reply's prediction, which is the index of the class or the number, and its text.
func Answer(classes []string, class int, number, margin float64) (*float64, string) {
	text := wording.Label(classes, class, number, margin)
	if len(classes) > 0 {
		number = float64(class)
	}
	return &number, text
}

// Milliseconds returns a duration as replies have it.
func Milliseconds(d time.Duration) float64 { return float64(d.Round(10*time.Microsecond)) / 1e6 }
