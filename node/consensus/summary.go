package consensus

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/vote"
)

// summary says in one sentence who voted for what, why the label won, and who is missing.
func (r *Round) summary(c *api.Consensus, t tally) string {
	text := r.votesInWords(c, t) + r.lentModelsInWords()
	switch {
	case t.Tie:
		text = r.tieInWords(t) + ": " + text
	case t.ByThreshold && t.Shares[t.Label] < slices.Max(t.Shares)-tieTolerance:
		text += "; a decision threshold overrules the most probable class"
	case t.ByThreshold:
		text += "; the probabilities are tied, and a decision threshold breaks the tie"
	}
	if r.expert != "" {
		text += "; " + r.expert + ", which was trained on the most similar rows, is offline"
	}
	return text
}

// tieTolerance is the largest difference between shares that a summary calls equal. Replies round shares to six decimals.
const tieTolerance = 1e-6

// tieInWords names the classes that are tied for a single row, and the rule that chose the winner.
func (r *Round) tieInWords(t tally) string {
	var tied []int
	var names []string
	for l, share := range t.Shares {
		if share >= t.Shares[t.Label]-tieTolerance {
			tied, names = append(tied, l), append(names, r.Labels[l])
		}
	}
	rule := "class order"
	switch ballots := r.ballots(0); {
	case r.IsFixed(): // as in scikit-learn
	case r.options.Method == api.Majority:
		rule = majorityTieRule(ballots, tied, t.Label)
	case vote.TieBreaker(ballots) == t.Label:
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

func (r *Round) votesInWords(c *api.Consensus, t tally) string {
	names := map[string][]string{} // the voters' names, by the label that they chose
	var silent []api.Vote
	for _, v := range c.Votes {
		if v.Outcome == api.OK {
			names[v.Label] = append(names[v.Label], v.Name)
		} else {
			silent = append(silent, v)
		}
	}
	var text string
	switch {
	case c.Counted == 0:
		return noAnswerText(silent)
	case r.expected() == 1 && len(r.Labels) == 0:
		text = r.soleVoter() + " predicts " + ml.Thousands(c.Label)
	case r.expected() == 1:
		text = r.soleVoter() + " predicts " + c.Label
	case len(r.Labels) == 0:
		text = numbersInWords(c, r.expected())
	default:
		text = r.labelsInWords(c, t, names)
	}
	if silent = slices.DeleteFunc(silent, func(v api.Vote) bool { return v.Name == r.expert }); len(silent) > 0 {
		text += "; " + nonVotersText(silent)
	}
	return text
}

// soleVoter names the only member that has voted on a single row.
func (r *Round) soleVoter() string {
	return r.namesOf(func(v *voter) bool { return v.outcome == api.OK })[0]
}

// labelsInWords says who voted for what. names maps each label to the members that chose it.
func (r *Round) labelsInWords(c *api.Consensus, t tally, names map[string][]string) string {
	n := len(names[c.Label])
	if n == r.expected() {
		return fmt.Sprintf("all %d predict %s", n, c.Label)
	}
	text := fmt.Sprintf("%d of %d %s", n, r.expected(), predicts(n, c.Label))
	weights := map[string]float64{}
	for _, v := range c.Votes {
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
	isOneVoteEach := c.Method == api.Majority && !r.IsFixed()
	isOverruled := t.ByThreshold && r.thresholds != nil // the summary says so
	if isPlainWin || others == "" || isOneVoteEach || t.Tie || isOverruled {
		return text + others
	}
	return text + r.whyItWins(c, t, others)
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

// whyItWins says why a label wins although another one has as many votes, or more.
func (r *Round) whyItWins(c *api.Consensus, t tally, others string) string {
	heaviest, learned := 0, 0.0
	for i, v := range c.Votes {
		if v.Weight > c.Votes[heaviest].Weight {
			heaviest = i
		}
		learned += r.voters[i].Learned / float64(len(r.voters))
	}
	counts := func(v voter) bool {
		return v.voted(0) && r.Labels[v.ballots[0].Label] != c.Label && !v.Mismatch.Swapped && !(v.Mismatch.OtherCodes && r.combiner.IsPersonal())
	}
	switch v := c.Votes[heaviest]; {
	case r.IsFixed() && (c.Agreement > 0.5 || c.Method == api.Majority):
		return others + ", but the votes for " + c.Label + " have more of the fixed weight"
	case !slices.ContainsFunc(r.voters, counts) && c.Method != api.Soft:
		return others + ", but their class labels seem to mean something else"
	case !slices.ContainsFunc(r.voters, func(v voter) bool { return counts(v) && !r.isMuted(v.Member) }):
		return others + ", but the votes against it are muted"
	case c.Anyone != nil:
		return others + ", but your model has extra weight on rows like your own"
	case v.Label == c.Label && v.Knows > 0.5 && r.expert == "":
		return fmt.Sprintf(", and %s was trained on the most similar rows", v.Name)
	case v.Label == c.Label && r.voters[heaviest].Learned > 1.1*learned && r.voters[heaviest].ID == r.Learned.Best:
		return others + ", but " + r.reason()
	case c.Agreement > 0.5 || t.ByThreshold:
		return others + ", but the votes for " + c.Label + " have more weight"
	case isNearTie(t):
		return others + "; a near tie, in which " + c.Label + " leads by less than one percentage point"
	}
	return others + ", but " + c.Label + " has the highest mean probability"
}

// isNearTie reports whether the winner leads by so little that whole percentages may not show it.
func isNearTie(t tally) bool {
	others := slices.Delete(slices.Clone(t.Shares), t.Label, t.Label+1)
	return t.Shares[t.Label]-slices.Max(others) < 0.01
}

func (r *Round) anyoneInWords(label string) string {
	if len(r.Labels) == 0 {
		label = ml.Thousands(label)
	}
	return "This is for rows like your own. For anyone's rows (--for anyone), the ensemble predicts " + label + "."
}

// pendingNote warns if the votes were combined before the weights were learned.
func (r *Round) pendingNote() []string {
	if !r.options.WeightsPending {
		return nil
	}
	return []string{"the vote weights are not ready, so these predictions may change: cross-validation or evaluation is still running. " +
		"Predict again later"}
}

// selfWeightNotes warns if this node's own vote got no extra weight because the team has not been evaluated on its rows
// yet.
func (r *Round) selfWeightNotes() []string {
	switch {
	case r.options.For == api.ForAnyone || len(r.Voters) == 1:
	case !r.OwnValidation.NoTeamVotes && (r.OwnValidation.State == api.Measured || r.Measured):
	case slices.ContainsFunc(r.voters, func(v voter) bool { return v.Match < team.SameCentroids }):
		return []string{"this prediction has no self weight: the ensemble has not been evaluated on your rows yet"}
	}
	return nil
}

// assumedProbabilityNote warns if no vote rests on a probability or a known accuracy: see vote.FromLabel.
func (r *Round) assumedProbabilityNote() []string {
	isMeasured := func(v voter) bool {
		return slices.ContainsFunc(v.ballots, func(b vote.Ballot) bool { return b.Abstain == "" && (!b.LabelOnly || v.Accuracy > 0) })
	}
	if r.Counted() == 0 || r.options.Method == api.Majority || slices.ContainsFunc(r.voters, isMeasured) {
		return nil
	}
	return []string{"no vote has probabilities, so the confidence assumes that each model is 80% accurate. " +
		"If an app returns them, its node can read them (--reply-probabilities)"}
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
func (r *Round) lentModelsInWords() string {
	var names []string
	oldest, one, several := time.Now(), "its model", "their models"
	for _, v := range r.voters {
		if v.LentInUse != nil && v.voted(0) {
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
	switch t = t.Local(); {
	case t.Format(date) == time.Now().Format(date):
		return "today"
	case time.Since(t) < 6*24*time.Hour:
		return t.Format("on Monday")
	}
	return t.Format("on " + date)
}
