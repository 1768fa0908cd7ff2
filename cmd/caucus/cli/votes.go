package cli

import (
	"cmp"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
)

// showVotes prints a table with each member's vote and the ensemble prediction. Reasons and missing features follow on lines
// of their own, so that a long one does not widen the table.
func showVotes(c api.Consensus) {
	hasModels := slices.ContainsFunc(c.Votes, func(v api.Vote) bool { return v.Model != v.Name })
	// In a majority vote, all weights are equal, and the shares are not probabilities.
	isWeighted := c.Counted > 1 && (c.Method != api.Majority || isNumber(c))
	rows := [][]string{{"NAME", "MODEL", "PREDICTION", "PROBABILITY", "WEIGHT"}}
	for _, v := range c.Votes {
		var model, probability, weight string
		if hasModels {
			model = v.Model
		}
		prediction := v.Label
		if v.Outcome != api.OK {
			prediction = "(" + outcomeText(v) + ")"
		} else if isNumber(c) {
			prediction = ml.Thousands(v.Label)
		}
		if p, ok := v.Probabilities[v.Label]; ok {
			probability = percent(p)
		}
		if isWeighted && v.Outcome == api.OK {
			weight = weightOf(v)
		}
		rows = append(rows, []string{v.Name, model, prediction, probability, weight})
	}
	if isWeighted && isNumber(c) {
		rows = append(rows, []string{"ensemble", "", answerOf(c), "", ""})
	} else if isWeighted {
		probability := percent(c.Shares[c.Label])
		if c.Uncalibrated > 0 {
			probability += " (calibrated)"
		}
		rows = append(rows, []string{"ensemble", "", c.Label, probability, ""})
	}
	if len(c.Votes) > 0 {
		printTable(os.Stderr, withoutEmptyColumns(rows))
	}
	if c.Uncalibrated > 0 {
		show(note.Hint("the votes' weighted mean is %s, calibrated to %s", percent(c.Uncalibrated), percent(c.Shares[c.Label])))
	}
	for _, remark := range voteRemarks(c) {
		say("%s", remark)
	}
}

// weightOf returns a vote's weight. In regression, the owner sees that before the trimmed mean, which would give members
// that agree 0%, 0% and 100%.
func weightOf(v api.Vote) string {
	if v.IsTrimmed {
		return percent(v.UntrimmedWeight) + " (trimmed)"
	}
	return percent(cmp.Or(v.UntrimmedWeight, v.Weight))
}

// outcomeText says in a word or two why a member did not vote.
func outcomeText(v api.Vote) string {
	switch {
	case v.Needed != nil:
		return "not needed"
	case v.Down:
		return "down"
	case v.Skipped:
		return "skipped as slow"
	}
	texts := map[string]string{api.Abstain: "abstained", api.Timeout: "timed out", api.Error: "failed", api.NotAsked: "not queried"}
	return cmp.Or(texts[v.Outcome], v.Outcome)
}

// voteRemarks says why members did not vote, and which important features a vote lacked. Members with the same remark share it.
func voteRemarks(c api.Consensus) (remarks []string) {
	var texts []string
	names := map[string][]string{}
	for _, v := range c.Votes {
		var text string
		switch {
		case v.Outcome == api.OK && len(v.Lacks) == ml.MaxNamedColumns: // the list may be cut off
			text = "voted without several features, such as " + v.Lacks[0]
		case v.Outcome == api.OK && v.Lacks != nil:
			text = "voted without " + strings.Join(v.Lacks, ", ")
		case v.Outcome == api.OK || v.Needed != nil || v.Reason == "":
			continue
		case c.Counted == 0 && strings.HasSuffix(c.Summary, v.Reason): // the summary has just said it
			continue
		default:
			text = fmt.Sprintf("%s (%s)", outcomeText(v), v.Reason)
		}
		if names[text] == nil {
			texts = append(texts, text)
		}
		names[text] = append(names[text], v.Name)
	}
	for _, text := range texts {
		who := strings.Join(names[text], ", ")
		if len(names[text]) > 1 { // a reason speaks of one member
			who = "Each of " + who
		}
		remarks = append(remarks, who+": "+text)
	}
	return remarks
}

// withoutEmptyColumns removes the columns that have nothing below their header, in place.
func withoutEmptyColumns(rows [][]string) [][]string {
	for j := len(rows[0]) - 1; j >= 0; j-- {
		if slices.ContainsFunc(rows[1:], func(row []string) bool { return row[j] != "" }) {
			continue
		}
		for i := range rows {
			rows[i] = slices.Delete(rows[i], j, j+1)
		}
	}
	return rows
}
