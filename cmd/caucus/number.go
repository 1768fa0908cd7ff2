package main

import (
	"fmt"
	"os"
	"slices"

	"caucus/ml"
	"caucus/node/api"
)

// isNumber reports whether the team's answer is a regression result.
func isNumber(c api.Consensus) bool { return c.Prediction != nil && len(c.Shares) == 0 }

// answerOf formats the joint answer for display.
func answerOf(c api.Consensus) string {
	if isNumber(c) {
		return ml.Thousands(c.Label)
	}
	return c.Label
}

// showNumber prints the team's answer to a regression question, and each member's prediction.
func showNumber(c api.Consensus) {
	if c.Interval == nil {
		showAnswer(c.Target, answerOf(c))
	} else {
		showAnswer(c.Target, withInterval(c.Label, c.Interval))
	}
	showAnyone(c)
	say("")
	if c.Close && c.Counted > 1 {
		say("The votes are close together.")
	}
	copies := slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return !v.Copy.IsZero() })
	if c.Counted < c.Invited || c.Expert != "" || copies {
		say("%s", c.Summary) // says who is missing, and for whom a local copy of their model voted
	}
	rows := make([][]string, len(c.Votes))
	for i, v := range c.Votes {
		rows[i] = []string{v.Name, v.Model, ml.Thousands(v.Label)}
		switch {
		case v.Outcome != api.OK:
			rows[i][2] = v.Outcome + " " + v.Reason
		case c.Counted > 1:
			rows[i] = append(rows[i], weightText(v))
		}
	}
	printTable(os.Stderr, rows)
	if c.Counted > 2 && slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return v.Outcome == api.OK && v.Weight < 0.1*v.Knows }) {
		say("Only the middle votes count, so that one wild number does no harm.")
	}
	if slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return v.Lacks != nil }) && c.Doubt != "" && c.Anyone == nil {
		say("Not clear: %s.", c.Doubt)
	}
	showWhy(c)
	showNotes(c.Notes)
}

// withInterval appends the prediction interval to a number. A label has no interval, and is returned unchanged.
func withInterval(text string, interval []float64) string {
	if len(interval) != 2 {
		return text
	}
	end := func(x float64) string { return ml.Thousands(ml.Round(x, interval[1]-interval[0])) }
	return fmt.Sprintf("%s   (in 9 of 10 such cases between %s and %s)", ml.Thousands(text), end(interval[0]), end(interval[1]))
}

// errorText formats a model's mean error.
func errorText(off float64) string { return ml.Thousands(ml.Round(off, off/10)) }
