package wording

import (
	"fmt"
	"math"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus"
)

// plainDoubts has the causes whose sentence is always the same.
var plainDoubts = map[consensus.Cause]string{
	consensus.NoVotes:       "nobody voted",
	consensus.TooFewVotes:   "too few members voted",
	consensus.NoKnownValue:  "no voter got a value that it knows",
	consensus.ExpertOffline: "the member trained on the most similar rows is missing",
	consensus.OnlyOneClass:  "the voters were trained on no other class",
	consensus.FarApart:      "the members' predictions are far apart",
	consensus.UnknownError:  "its error has not been measured",
}

// voterDoubts has the causes whose sentence names one voter.
var voterDoubts = map[consensus.Cause]string{
	consensus.Extrapolation:       "the row is outside the training range of %s",
	consensus.LeaderMuted:         "%s has the most weight, although it is muted",
	consensus.LeaderIgnoresInput:  "%s has the most weight, and seems to ignore its input",
	consensus.LeaderTargetDoubted: "%s has the most weight, and a warning about its target",
}

// Doubt says why a prediction is not clear, or returns "".
func Doubt(r *consensus.Round, result consensus.Result) string {
	switch d := result.Doubt; d.Cause {
	case consensus.SkippedVotes:
		names := r.NamesOf(func(v *consensus.Voter) bool { return v.Skipped })
		return "the prediction could change with " + phrase.Few(names) + ", skipped as slow"
	case consensus.Implausible:
		if !r.MayName(d.Features[0]) {
			return "a value is far outside every known training range"
		}
		return d.Features[0] + " is far outside every known training range"
	case consensus.KeyFeatureMissing:
		return reliesOn(slices.DeleteFunc(slices.Clone(d.Features), func(name string) bool { return !r.MayName(name) }))
	case consensus.SelfWeightDecides:
		return "for anyone's rows, the ensemble predicts " + anyones(r, result)
	case consensus.LowProbability:
		return lowProbability(r, result)
	case consensus.Dissent:
		return dissenters(r, result)
	}
	if format, ok := voterDoubts[result.Doubt.Cause]; ok {
		return fmt.Sprintf(format, r.Voters[result.Doubt.Voters[0]].Name)
	}
	return plainDoubts[result.Doubt.Cause]
}

func lowProbability(r *consensus.Round, result consensus.Result) string {
	format := "the probability is only %.0f%%"
	if r.Options.Method == api.Majority {
		format = "it has only %.0f%% of the votes"
	}
	text := fmt.Sprintf(format, math.Round(100*result.Confidence()))
	if result.Doubt.Voters != nil {
		text += ", and " + dissenters(r, result)
	}
	return text
}

// dissenters says what the voters of a doubt predict.
func dissenters(r *consensus.Round, result consensus.Result) string {
	var predictions, parts []string
	names := map[string][]string{} // by prediction
	for _, i := range result.Doubt.Voters {
		b := &r.Voters[i].Ballots[result.Row]
		text := Label(r.View.Labels, b.Label, b.Predicted(), b.Margin)
		if names[text] == nil {
			predictions = append(predictions, text)
		}
		names[text] = append(names[text], r.Voters[i].Name)
	}
	for _, text := range predictions {
		parts = append(parts, phrase.Few(names[text])+" "+predicts(len(names[text]), text))
	}
	return phrase.Names(parts)
}

// Label returns a prediction as text: the class, or the number rounded to suit its margin.
func Label(classes []string, class int, number, margin float64) string {
	if len(classes) == 0 {
		return ml.Round(number, margin)
	}
	return classes[class]
}

// ForAnyone says what the ensemble predicts without self weight.
func ForAnyone(r *consensus.Round, result consensus.Result) string {
	return "This is for rows like your own. For anyone's rows (--for anyone), the ensemble predicts " + anyones(r, result) + "."
}

func anyones(r *consensus.Round, result consensus.Result) string {
	if len(r.View.Labels) == 0 {
		return ml.Thousands(ml.Round(result.Anyone.Number, result.Anyone.Margin))
	}
	return r.View.Labels[result.Anyone.Label]
}
