package wording

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/vote"
)

// Summary says in one sentence who voted for what, why the label won, and who is missing. c is the reply so far. The
// sentence is gossiped, so it has nothing that only the owner may read.
func Summary(r *consensus.Round, c *api.Consensus, result consensus.Result) string {
	text := votesInWords(r, c, result) + lentModelsInWords(r)
	switch {
	case result.Tie:
		text = tieInWords(r, result) + ": " + text
	case result.ByThreshold && result.Shares[result.Label] < slices.Max(result.Shares)-TieTolerance:
		text += "; a decision threshold overrules the most probable class"
	case result.ByThreshold:
		text += "; the probabilities are tied, and a decision threshold breaks the tie"
	}
	if r.Expert != "" {
		text += "; " + r.Expert + ", which was trained on the most similar rows, is offline"
	}
	return text
}

// BatchSummary says how many of the expected members voted on a batch, and how often all agreed.
func BatchSummary(b *api.Batch, expected int) string {
	var voted, unanimous int
	for _, v := range b.Votes {
		if v.Outcome == api.OK {
			voted++
		}
	}
	for _, result := range b.Results {
		if result.Unanimous {
			unanimous++
		}
	}
	return fmt.Sprintf("%d of %d members voted on %s; unanimous on %d", voted, expected, ml.CountRows(len(b.Results)), unanimous)
}

// TieTolerance is the largest difference between shares that a summary calls equal. Replies round shares to six decimals.
const TieTolerance = 1e-6

// tieInWords names the classes that are tied for a single row, and the rule that chose the winner.
func tieInWords(r *consensus.Round, result consensus.Result) string {
	var tied []int
	var names []string
	for l, share := range result.Shares {
		if share >= result.Shares[result.Label]-TieTolerance {
			tied = append(tied, l)
			names = append(names, r.View.Labels[l])
		}
	}
	rule := "class order"
	switch ballots := r.Ballots(0); {
	case r.View.IsFixed(): // as in scikit-learn
	case r.Options.Method == api.Majority:
		rule = majorityTieRule(ballots, tied, result.Label)
	case vote.TieBreaker(ballots) == result.Label:
		rule = "the predicted class"
	}
	if len(tied) < 2 {
		return "tie, broken by " + rule
	}
	return "tie between " + phrase.Few(names) + ", broken by " + rule
}

// majorityTieRule says how vote.Majority chose the winner among the tied classes.
func majorityTieRule(ballots []vote.Ballot, tied []int, winner int) string {
	beaten := 0
	for _, l := range tied {
		lead := 0.0
		for _, b := range ballots {
			lead += b.Probabilities[winner] - b.Probabilities[l]
		}
		if lead > vote.Epsilon {
			beaten++
		}
	}
	rule := "mean probability"
	if !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return !b.LabelOnly }) {
		rule = "the models' accuracy" // see vote.FromLabel
	}
	switch beaten {
	case 0:
		return "class order"
	case len(tied) - 1:
		return rule
	}
	return rule + ", then by class order"
}

func votesInWords(r *consensus.Round, c *api.Consensus, result consensus.Result) string {
	var silent []api.Vote
	for _, v := range c.Votes {
		if v.Outcome != api.OK {
			silent = append(silent, v)
		}
	}
	var text string
	switch {
	case c.Counted == 0:
		return noAnswerText(silent)
	case r.Expected() == 1 && len(r.View.Labels) == 0:
		text = soleVoter(r) + " predicts " + ml.Thousands(c.Label)
	case r.Expected() == 1:
		text = soleVoter(r) + " predicts " + c.Label
	case len(r.View.Labels) == 0:
		text = numbersInWords(c, r.Expected())
	default:
		text = labelsInWords(r, c, result)
	}
	silent = slices.DeleteFunc(silent, func(v api.Vote) bool { return v.Name == r.Expert })
	if len(silent) > 0 {
		text += "; " + nonVotersText(silent)
	}
	return text
}

// soleVoter names the only member that has voted on a single row.
func soleVoter(r *consensus.Round) string {
	return r.NamesOf(func(v *consensus.Voter) bool { return v.Outcome == api.OK })[0]
}

// labelsInWords says who voted for what.
func labelsInWords(r *consensus.Round, c *api.Consensus, result consensus.Result) string {
	n := 0
	for i := range c.Votes {
		if c.Votes[i].Outcome == api.OK && c.Votes[i].Label == c.Label {
			n++
		}
	}
	if n == r.Expected() {
		return "all " + strconv.Itoa(n) + " predict " + c.Label
	}
	text := fmt.Sprintf("%d of %d %s", n, r.Expected(), predicts(n, c.Label))
	names, weights := map[string][]string{}, map[string]float64{} // by the label that the voters chose
	for _, v := range c.Votes {
		if v.Outcome == api.OK {
			names[v.Label] = append(names[v.Label], v.Name)
		}
		weights[v.Label] += v.Weight
	}
	others, isPlainWin := "", true // isPlainWin: no other label has as many votes, or more weight
	separator := ", "
	if c.Counted-n > 1 { // with commas only, a name could be read as belonging to the previous label
		separator = "; "
	}
	for _, label := range slices.Sorted(maps.Keys(names)) {
		if label != c.Label {
			others += separator + phrase.Few(names[label]) + " " + predicts(len(names[label]), label)
			isPlainWin = isPlainWin && len(names[label]) < n && weights[label] <= weights[c.Label]
		}
	}
	isOneVoteEach := c.Method == api.Majority && !r.View.IsFixed()
	isOverruled := result.ByThreshold && r.Thresholds != nil // the summary says so
	if isPlainWin || others == "" || isOneVoteEach || result.Tie || isOverruled {
		return text + others
	}
	return text + others + whyItWins(c, result)
}

// whyItWins says why a label wins although another one has as many votes, or more.
func whyItWins(c *api.Consensus, result consensus.Result) string {
	if c.Agreement > 0.5 || c.Method == api.Majority || result.ByThreshold {
		return ", but the votes for " + c.Label + " have more weight"
	}
	return ", but " + c.Label + " has the highest mean probability"
}

// numbersInWords says how many voted, and how far their numbers are apart.
func numbersInWords(c *api.Consensus, expected int) string {
	votes := slices.DeleteFunc(slices.Clone(c.Votes), func(v api.Vote) bool { return v.Prediction == nil })
	slices.SortFunc(votes, func(a, b api.Vote) int { return cmp.Compare(*a.Prediction, *b.Prediction) })
	low, high := ml.Thousands(votes[0].Label), ml.Thousands(votes[len(votes)-1].Label)
	if low == high {
		return fmt.Sprintf("%d of %d %s", c.Counted, expected, predicts(c.Counted, low))
	}
	return fmt.Sprintf("%d of %d voted, from %s to %s", c.Counted, expected, low, high)
}

func predicts(n int, label string) string {
	if n == 1 {
		return "predicts " + label
	}
	return "predict " + label
}

// noAnswerText explains why nobody voted. If all abstained it gives only the first reason, as they are usually equal.
func noAnswerText(silent []api.Vote) string {
	if slices.ContainsFunc(silent, func(v api.Vote) bool { return v.Outcome != api.Abstain }) {
		return "nobody voted: " + nonVotersText(silent)
	}
	who := "all members abstain"
	if len(silent) == 1 {
		who = "this node abstains"
	}
	return who + ": " + silent[0].Reason
}

var outcomeInWords = map[string]string{
	api.Offline:  "is offline",
	api.Timeout:  "timed out",
	api.Abstain:  "abstains",
	api.Busy:     "is busy",
	api.NotAsked: "was not queried",
}

// nonVotersText explains, for up to three members, why they did not vote.
func nonVotersText(silent []api.Vote) string {
	const limit = 3
	var parts []string
	for _, v := range silent[:min(limit, len(silent))] {
		why := cmp.Or(outcomeInWords[v.Outcome], "failed")
		if v.Needed != nil {
			why = "was not needed"
		} else if v.Down {
			why = "is down"
		} else if v.Skipped {
			why = "was skipped as slow"
		}
		parts = append(parts, v.Name+" "+why)
	}
	text := strings.Join(parts, ", ")
	if more := len(silent) - limit; more > 0 {
		text += fmt.Sprintf(" and %d more did not vote", more)
	}
	return text
}

// lentModelsInWords says whose copies voted, and from when: " (bo voted through its model, lent on Tuesday)".
func lentModelsInWords(r *consensus.Round) string {
	var names []string
	oldest, one, several := time.Now(), "its model", "their models"
	for _, v := range r.Voters {
		if v.LentInUse != nil && v.Voted(0) {
			names = append(names, v.Name)
			if v.LentInUse.IsPredictions() {
				one, several = "its predictions", "their models or predictions"
			}
			if v.LentInUse.Time.Before(oldest) {
				oldest = v.LentInUse.Time
			}
		}
	}
	switch len(names) {
	case 0:
		return ""
	case 1:
		return fmt.Sprintf(" (%s voted through %s, lent %s)", names[0], one, day(oldest))
	default:
		return fmt.Sprintf(" (%s voted through %s, lent %s)", phrase.Few(names), several, day(oldest))
	}
}

// day formats a date as "today", "on Tuesday" or "on 2 January".
func day(t time.Time) string {
	const date = "2 January"
	t = t.Local()
	switch {
	case t.Format(date) == time.Now().Format(date):
		return "today"
	case time.Since(t) < 6*24*time.Hour:
		return t.Format("on Monday")
	}
	return t.Format("on " + date)
}
