package consensus

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"time"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/api"
)

// Counted is how many members voted, on at least one row.
func (r *Round) Counted() int { return r.countOutcome(api.OK) }

func (r *Round) answered() int { return r.countOutcome(api.OK) + r.countOutcome(api.Abstain) }

func (r *Round) countOutcome(outcome string) (n int) {
	for _, v := range r.voters {
		if v.outcome == outcome {
			n++
		}
	}
	return n
}

// status returns the api.Status constant for a prediction. voted is the number of members that voted on it.
func (r *Round) status(tie bool, voted int) string { return r.statusAmong(r.expected(), tie, voted) }

func (r *Round) statusAmong(invited int, tie bool, voted int) string {
	switch {
	case voted == 0:
		return api.StatusUnsure
	case invited == 1:
		return api.StatusSingle
	case r.isMinorityOf(invited):
		return api.StatusMinority
	case tie:
		return api.StatusTie
	case r.answered() < invited:
		return api.StatusPartial
	}
	return api.StatusOK
}

// isMinorityOf reports whether at most half of the given number of members answered. It is false if the round stopped
// waiting because the remaining votes could not change the prediction.
func (r *Round) isMinorityOf(members int) bool {
	return 2*r.answered() <= members && !slices.ContainsFunc(r.voters, func(v voter) bool { return v.notNeeded })
}

// Status returns the round's api.Status constant, for metrics. Unlike the status of a reply, it ignores the members that
// were left out on purpose, since nothing has failed.
func (r *Round) Status() string {
	asked := len(r.voters) - r.countOutcome(api.NotAsked)
	if r.options.Here { // they would not be asked if they were online
		asked -= r.countOutcome(api.Offline)
	}
	if r.Consensus != nil && asked == r.expected() {
		return r.Consensus.Status
	}
	isTie := r.Consensus != nil && r.count(0).Tie
	return r.statusAmong(asked, isTie, r.Counted())
}

// reason returns the sentence that explains the voters' weights to the user.
func (r *Round) reason() string {
	if r.IsFixed() {
		return api.FixedReason
	}
	if r.options.Method == api.Auto || r.options.Method == api.Learnt {
		return r.Learned.Reason
	}
	return "the votes are combined with the method that you chose"
}

// Outcomes yields each member's name and outcome, for metrics. It skips members that the round did not wait for.
func (r *Round) Outcomes(yield func(name, outcome string) bool) {
	for _, v := range r.voters {
		if !v.notNeeded && !yield(v.Name, v.outcome) {
			return
		}
	}
}

// consensus builds the reply to a request with one row.
func (r *Round) consensus() *api.Consensus {
	result := r.count(0)
	c := &api.Consensus{
		Status: r.status(result.Tie, result.counted), Method: r.options.Method, Reason: r.reason(),
		Invited: len(r.voters), Counted: result.counted, Unanimous: result.Unanimous && result.counted > 0,
		Shares: sharesByLabel(r.Labels, result.Shares, result.exact), Agreement: roundToPercent(result.Agreement), Expert: r.expert, Notes: r.notes, Round: r.ID, ElapsedMS: milliseconds(r.Elapsed),
		Missing: r.offline(), Advice: r.advice,
	}
	if result.Label >= 0 {
		c.Prediction, c.Label = formatAnswer(r.Labels, result.Label, result.Number, result.Margin)
		c.Interval = r.intervalOf(result)
		c.Uncalibrated = r.uncalibrated(result)
	}
	if c.Anyone = r.anyone(result); c.Anyone != nil {
		c.Anyone.Text = r.anyoneInWords(c.Anyone.Label)
	}
	if result.SelfWeight >= 0.5 && result.counted > 1 {
		c.Reason = "your model has extra weight (self weight) on rows like your own"
	}
	c.Target, c.Close, c.SelfWeight, c.Votes = r.Self.Target, result.Close, roundToPercent(result.SelfWeight), r.votes(result)
	c.Summary, c.Doubt = r.summary(c, result), r.doubt(0, result)
	c.Clear, c.Notes = c.Doubt == "", slices.Concat(c.Notes, r.extrapolationNote(result), r.rareNote(c.Label), r.intervalNote())
	return c
}

// uncalibrated returns the votes' weighted mean probability of the class that is predicted for a single row. It returns
// 0 if the ensemble's probability is the same whole percentage, if the method does not average probabilities, or if
// a vote has none, so that a reader could not check the mean.
func (r *Round) uncalibrated(t tally) float64 {
	if len(r.Labels) == 0 || t.counted < 2 || r.options.Method == api.Majority {
		return 0
	}
	mean := 0.0
	for i := range r.voters {
		switch v := &r.voters[i]; {
		case !v.voted(0):
		case v.ballots[0].LabelOnly:
			return 0
		default:
			mean += t.weights[i] * v.ballots[0].Probabilities[t.Label]
		}
	}
	calibrated := t.Shares[t.Label]
	if math.Abs(mean-calibrated) < tieTolerance || roundToPercent(mean) == roundToPercent(calibrated) {
		return 0
	}
	return roundToPercent(mean)
}

// votes lists each member's vote or failure, for the reply to a request with one row.
func (r *Round) votes(t tally) []api.Vote {
	votes, known := make([]api.Vote, len(r.voters)), 0.0
	for i, v := range r.voters {
		if r.locations != nil && v.outcome == api.OK {
			known += r.locations[0].Similarity[i]
		}
	}
	for i, v := range r.voters {
		out := &votes[i]
		*out = api.Vote{
			Node: string(v.ID), Name: v.Name, Model: v.Kind, Outcome: v.outcome, Reason: v.reason, Down: v.down,
			Weight: t.weights[i], MS: milliseconds(v.took), Copy: v.LentAt, Skipped: v.skipped,
		}
		if v.notNeeded {
			out.Needed = new(bool)
		}
		if v.outcome == api.OK {
			if known > 0 {
				out.Knows = r.locations[0].Similarity[i] / known
			}
			b := v.ballots[0]
			if b.MissingShare > 0 {
				out.Read = new(roundToPercent(1 - b.MissingShare))
			}
			if b.MissingShare > 0.1 || v.lacksKeyColumn {
				out.Lacks = v.lacks
			}
			prediction, text := formatAnswer(r.Labels, b.Label, b.Predicted(), b.Margin)
			if out.Label = text; len(r.Labels) == 0 {
				out.Prediction = prediction
			} else if !b.LabelOnly {
				out.Probabilities = sharesByLabel(r.Labels, b.Probabilities, b.Custom)
			}
		}
	}
	return votes
}

// sharesByLabel names the shares. Unless exact is set, it rounds them to six decimals.
func sharesByLabel(labels []string, shares []float64, exact bool) map[string]float64 {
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

// fileNotes returns the warnings that hold for all rows of a file. A Batch lacks those about confidence, since Python's
// predict shows none, and raises each note as a warning.
func (r *Round) fileNotes() []string {
	return slices.Concat(r.rareNote(""), r.unmeasuredNote(), r.intervalNote(), r.assumedProbabilityNote())
}

// Batch builds the reply to a request with many rows, with an ensemble prediction for each.
func (r *Round) Batch() api.Batch {
	b := api.Batch{
		Results: make([]api.Result, r.Rows.Len()), Classes: r.Labels, Method: r.options.Method, Reason: r.reason(),
		Invited: len(r.voters), Missing: r.offline(),
		Notes: slices.Concat(r.notes, r.abstentionNotes(), r.rareNote(""), r.unmeasuredNote()),
		Round: r.ID, ElapsedMS: milliseconds(r.Elapsed), NotJoined: r.options.NotJoined, WeightsPending: r.options.WeightsPending,
	}
	unanimous, tallies := 0, r.countAll()
	for i, result := range tallies {
		b.Results[i] = api.Result{Shares: result.Shares, Counted: result.counted, Unanimous: result.Unanimous, Agreement: roundToPercent(result.Agreement), Anyone: r.anyone(result)}
		if result.Label >= 0 {
			b.Results[i].Prediction, b.Results[i].Label = formatAnswer(r.Labels, result.Label, result.Number, result.Margin)
			b.Results[i].Interval = r.intervalOf(result)
		}
		b.Results[i].Clear = r.doubt(i, result) == ""
		if result.Unanimous {
			unanimous++
		}
	}
	voted := r.Counted()
	b.Status = r.status(false, voted)
	if slices.ContainsFunc(b.Results, func(row api.Result) bool { return row.Counted == 0 }) {
		b.Status = api.StatusUnsure
	}
	b.Summary = fmt.Sprintf("%d of %d members voted on %s; unanimous on %d",
		voted, r.expected(), ml.CountRows(len(b.Results)), unanimous)
	b.Votes = r.batchVotes(nil, tallies)
	for i, v := range r.voters {
		out := &b.Votes[i]
		for row, t := range tallies {
			if r.options.Show {
				out.Weights = append(out.Weights, roundToPercent(t.weights[i]))
			}
			label, number := -1, (*float64)(nil)
			if v.voted(row) {
				label, number = v.ballots[row].Label, new(v.ballots[row].Predicted())
			}
			switch {
			case v.outcome != api.OK:
			case len(r.Labels) == 0:
				out.Predictions = append(out.Predictions, number)
			default:
				out.Labels = append(out.Labels, label)
			}
		}
	}
	return b
}

func (r *Round) countAll() []tally {
	tallies := make([]tally, r.Rows.Len())
	for row := range tallies {
		tallies[row] = r.count(row)
	}
	return tallies
}

// anyone returns what the ensemble would predict if this node's own vote had no extra weight. It returns nil if that hardly
// differs from the actual prediction: the same label, or a number within half the margin of error.
func (r *Round) anyone(t tally) *api.Anyone {
	if t.Label == t.anyone.Label && math.Abs(t.Number-t.anyone.Number) <= t.Margin/2 {
		return nil
	}
	prediction, label := formatAnswer(r.Labels, t.anyone.Label, t.anyone.Number, t.anyone.Margin)
	return &api.Anyone{Prediction: prediction, Label: label}
}

// batchVotes returns each member's outcome and mean weight for a batch, without its predictions. earlier is the result for
// the previous parts of the same file: a member that failed there still counts as failed.
func (r *Round) batchVotes(earlier []api.BatchVote, tallies []tally) []api.BatchVote {
	votes, weights := make([]api.BatchVote, len(r.voters)), make([]float64, len(r.voters))
	for _, t := range tallies {
		floats.Add(weights, t.weights)
	}
	for i, v := range r.voters {
		votes[i] = api.BatchVote{
			Node: string(v.ID), Name: v.Name, Model: v.Kind, Outcome: v.outcome, Reason: v.reason, Down: v.down,
			MS: milliseconds(v.took), Copy: v.LentAt,
		}
		if v.outcome == api.OK {
			votes[i].Weight = weights[i] / floats.Sum(weights)
			if v.wasBusyForSome() {
				votes[i].Reason = "its model server was too busy for some rows"
			}
		}
		for _, e := range earlier {
			if e.Node == string(v.ID) && votes[i].Reason == "" {
				votes[i].Reason = e.Reason
			}
			if e.Node == string(v.ID) && e.Outcome != api.OK {
				votes[i].Outcome, votes[i].Reason, votes[i].Down = e.Outcome, e.Reason, e.Down
			}
		}
	}
	return votes
}

// Missing lists the members that did not vote and why, for the error message about a missed quorum.
func (r *Round) Missing() string {
	var missing []string
	for _, v := range r.voters {
		if v.outcome != api.OK {
			missing = append(missing, fmt.Sprintf("%s (%s: %s)", v.Name, v.outcome, v.reason))
		}
	}
	return strings.Join(missing, ", ")
}

// formatAnswer returns a reply's prediction (the label's index, or the number) and its text, rounded to suit the margin.
func formatAnswer(labels []string, label int, number, margin float64) (*float64, string) {
	if len(labels) == 0 {
		return &number, ml.Round(number, margin)
	}
	return new(float64(label)), labels[label]
}

// intervalOf returns the 90% prediction interval of an ensemble prediction in regression.
func (r *Round) intervalOf(t tally) []float64 {
	var targetRange ml.NumberCard // the range of the target over all voters
	for _, v := range r.voters {
		if v.outcome == api.OK && v.Number != nil {
			targetRange.Min, targetRange.Max = min(targetRange.Min, v.Number.Min), max(targetRange.Max, v.Number.Max)
		}
	}
	return interval(t.Number, t.Margin, 0, &targetRange)
}

// interval returns the 90% prediction interval around number, or nil if the margin is unknown (0). The lower end stops at 0
// if neither number nor a training target is negative.
func interval(number, margin, extraMargin float64, targetRange *ml.NumberCard) []float64 {
	if margin == 0 {
		return nil
	}
	low := number - margin - extraMargin
	if number >= 0 {
		low = targetRange.Clamp(low)
	}
	return []float64{low, number + margin + extraMargin}
}

func milliseconds(d time.Duration) float64 { return float64(d.Round(10*time.Microsecond)) / 1e6 }
