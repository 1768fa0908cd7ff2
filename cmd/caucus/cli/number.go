package cli

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/node/api"
)

// isNumber reports whether the ensemble's prediction is a regression result.
func isNumber(c api.Consensus) bool { return c.Prediction != nil && len(c.Shares) == 0 }

// answerOf formats the ensemble prediction for display.
func answerOf(c api.Consensus) string {
	if isNumber(c) {
		return ml.Thousands(c.Label)
	}
	return c.Label
}

// showNumber prints the ensemble's prediction in regression, and each member's prediction.
func showNumber(c api.Consensus) {
	if c.Interval == nil {
		showAnswer(c.Target, answerOf(c))
	} else {
		showAnswer(c.Target, withInterval(c.Label, c.Interval))
	}
	showAnyone(c)
	say("")
	if c.Close && c.Counted > 1 {
		say("The members' predictions are close.")
	}
	copies := slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return !v.Copy.IsZero() })
	if c.Counted < c.Invited || c.Expert != "" || copies {
		say("%s", c.Summary) // says who is missing, and for whom a local copy of their model voted
	}
	showVotes(c)
	isUnmarked := func(v api.Vote) bool { return v.Outcome == api.OK && v.Weight < 0.1*v.Knows && v.UntrimmedWeight == 0 }
	if c.Counted > 2 && slices.ContainsFunc(c.Votes, isUnmarked) {
		say("The ensemble is a trimmed mean, so outlying predictions get little or no weight.")
	}
	if slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return v.Lacks != nil }) && c.Doubt != "" && c.Anyone == nil {
		say("Low confidence: %s.", c.Doubt)
	}
	showWhy(c)
	show(c.NoteList()...)
}

// withInterval appends the prediction interval to a number. A label has no interval, and is returned unchanged.
func withInterval(text string, interval []float64) string {
	if len(interval) != 2 {
		return text
	}
	end := func(x float64) string { return ml.Thousands(ml.Round(x, interval[1]-interval[0])) }
	format := "%s   (90%% prediction interval: %s to %s)"
	if !stdoutIsTerminal() {
		format = "%s   (in 9 of 10 such cases between %s and %s)" // scripts parse this line, so it keeps its words
	}
	return fmt.Sprintf(format, ml.Thousands(text), end(interval[0]), end(interval[1]))
}

// errorText formats a model's mean error.
func errorText(off float64) string { return ml.Thousands(ml.Round(off, off/10)) }
