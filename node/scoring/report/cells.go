package report

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/metric"
	"caucus/node/api"
	"caucus/node/scoring/metrics"
)

// Column titles. They are identifiers: the web UI and the Python package choose columns by title, so titles must not change.
const (
	accuracy           = "right"
	accuracyDecimal    = "right, with decimal"
	mae                = "usually off by"
	confidenceInterval = "likely"
	auc                = "AUC"
	balancedAccuracy   = "balanced accuracy"
	logLoss            = "log loss"
	rmse               = "RMSE"
	r2                 = "R²"
	rowCount           = "rows"
	weight             = "weight"
	weightAnyone       = "for anyone"
)

// minIntervalRows is the fewest rows for which an MAE is shown with its confidence interval. That is a normal
// approximation, which is too narrow on few rows, and has no width on one.
const minIntervalRows = 20

// columnLabels has the heading of each column whose title is not shown as it is.
var columnLabels = map[string]string{
	accuracy: "accuracy", accuracyDecimal: "accuracy", mae: "MAE", confidenceInterval: "95% CI", weightAnyone: "weight (for anyone)",
}

// AddCells builds the leaderboard's table from the figures in e, and stores it in e.Cells.
func AddCells(e *api.Evaluation) { addCells(e, 0) }

// addCells is AddCells, but withholds the accuracy of each line that has fewer than minErrors wrong predictions.
func addCells(e *api.Evaluation, minErrors int) {
	cells := &api.Cells{Remarks: remarks(*e), Gains: gainCells(e.Gains, minErrors)}
	var scores []api.Score // the score behind each line
	add := func(kind, name string, s api.Score, optional bool) {
		text := formatScore(s, e.Joint)
		if s.Counted > 0 && s.Counted-s.Correct < minErrors {
			text[accuracy], text[accuracyDecimal], text[confidenceInterval] = "withheld", "withheld", ""
			s.Accuracy, s.Low, s.High = 0, 0, 0 // no bar
		}
		if s.AtMost != nil {
			addBound(text, *s.AtMost, e.Joint, minErrors)
		}
		if kind == api.LineMember && !s.Offline {
			text[weight] = fmt.Sprintf("%.0f%%", 100*s.Counts)
		}
		if s.CountsAnyone != nil {
			text[weightAnyone] = fmt.Sprintf("%.0f%%", 100**s.CountsAnyone)
		}
		line := api.CellLine{Kind: kind, Name: name, Label: lineLabel(kind, name), Model: s.Model, Text: text, Optional: optional}
		line.Dot = dot(s, e.Metric, kind)
		cells.Lines = append(cells.Lines, line)
		scores = append(scores, s)
	}
	if e.HasTeam() {
		add(api.LineJoint, e.Joint.Name, e.Joint, false)
		if e.Anyone != nil {
			add(api.LineAnyone, "together, for anyone", *e.Anyone, false)
		}
	}
	for _, member := range e.Ranking() {
		add(api.LineMember, member.Name, member, false)
	}
	if e.Mean != nil {
		mean, joint := formatScore(*e.Mean, e.Joint), formatScore(e.Joint, e.Joint)
		looksEqual := mean[accuracy] == joint[accuracy] && mean[mae] == joint[mae]
		if !looksEqual || mean[accuracyDecimal] != joint[accuracyDecimal] {
			add(api.LineBaseline, e.Mean.Name, *e.Mean, looksEqual)
		}
	}
	if e.Always.Name != "" {
		add(api.LineBaseline, e.Always.Name, e.Always, false)
	}
	for i, s := range scores {
		cells.Lines[i].Bar = bar(s, scores)
	}
	cells.Columns = columns(*e, scores)
	for i, c := range cells.Columns {
		cells.Columns[i].Label = cmp.Or(columnLabels[c.Title], c.Title)
	}
	e.Cells = cells
}

// lineLabel returns the name to display for a line of the given kind, such as api.LineJoint.
func lineLabel(kind, name string) string {
	switch {
	case kind == api.LineJoint:
		return "ensemble"
	case kind == api.LineAnyone:
		return "ensemble (for anyone)"
	case kind == api.LineBaseline && name == metrics.MeanName:
		return "unweighted mean"
	case kind == api.LineBaseline:
		return "baseline (" + name + ")"
	}
	return name
}

// columns returns the columns for a table that shows the given scores.
func columns(e api.Evaluation, scores []api.Score) []api.CellColumn {
	all := []api.CellColumn{
		{Title: accuracy},
		{Title: accuracyDecimal, Optional: true},
		{Title: confidenceInterval},
		{Title: auc, Optional: e.Joint.AUCRange == nil && (e.Metric != metric.AUC || e.Joint.AUC == nil)},
		{Title: logLoss, Optional: true},
	}
	if e.Joint.Balanced != nil {
		all = append(all, api.CellColumn{Title: balancedAccuracy})
	}
	if e.Joint.Number != nil {
		all = []api.CellColumn{{Title: mae}, {Title: confidenceInterval}, {Title: rmse}, {Title: r2}}
	}
	rowsDiffer := slices.ContainsFunc(scores, func(s api.Score) bool { return s.Counted > 0 && s.Counted != e.Joint.Counted })
	all = append(all, api.CellColumn{Title: rowCount, Optional: !rowsDiffer})
	if members := e.Ranking(); len(members) > 1 {
		hasWeights := slices.ContainsFunc(members, func(s api.Score) bool { return s.Counts > 0 })
		all = append(all, api.CellColumn{Title: weight, Optional: !hasWeights})
		if members[0].CountsAnyone != nil {
			all = append(all, api.CellColumn{Title: weightAnyone, Optional: true})
		}
	}
	return all
}

// formatScore returns the figures of s as text, by column title. The whole team's score, joint, sets how they are rounded.
func formatScore(s, joint api.Score) map[string]string {
	if s.Counted == 0 && joint.Number != nil {
		return map[string]string{mae: "-"}
	} else if s.Counted == 0 {
		return map[string]string{accuracy: "-", accuracyDecimal: "-"}
	}
	text := map[string]string{rowCount: fmt.Sprint(s.Counted)}
	if n := s.Number; n != nil && joint.Number != nil {
		round := func(x float64) string { return ml.Thousands(ml.Round(x, joint.Number.Error/10)) }
		text[mae] = round(n.Error)
		text[rmse] = metric.RMSE.Format(n.RMSE)
		text[r2] = strings.Replace(fmt.Sprintf("%.2f", n.R2), "-0.00", "0.00", 1)
		if n.High != 0 && s.Counted >= minIntervalRows {
			text[confidenceInterval] = round(n.Low) + " to " + round(n.High)
		}
		return text
	}
	text[accuracy] = fmt.Sprintf("%.0f%%", 100*s.Accuracy)
	text[accuracyDecimal] = fmt.Sprintf("%.1f%%", 100*s.Accuracy)
	if joint.Counted >= 1000 {
		text[accuracy] = text[accuracyDecimal]
	}
	text[confidenceInterval] = formatInterval(100*s.Accuracy, 100*s.Low, 100*s.High, 1) + "%"
	if s.AUC != nil {
		text[auc] = metric.AUC.Format(*s.AUC)
	}
	if s.Balanced != nil {
		text[balancedAccuracy] = metric.BalancedAccuracy.Format(*s.Balanced)
	}
	if s.AUC != nil && len(s.AUCRange) == 2 {
		text[auc] += " (" + formatInterval(*s.AUC, s.AUCRange[0], s.AUCRange[1], 3) + ")"
	}
	if s.LogLoss != nil {
		text[logLoss] = fmt.Sprintf("%.3f", *s.LogLoss)
	}
	return text
}

// formatInterval formats the interval of a score that is shown with so many decimals. Its ends have one fewer,
// unless it would then lack the score, or have no width.
func formatInterval(score, low, high float64, decimals int) string {
	round := func(x float64, n int) float64 { return math.RoundToEven(x*math.Pow10(n)) / math.Pow10(n) }
	score = round(score, decimals)
	from := round(low, decimals-1)
	to := round(high, decimals-1)
	if from <= score && score <= to && from < to {
		decimals--
	}
	return fmt.Sprintf("%.*f to %.*f", decimals, low, decimals, high)
}

// addBound sets the score of a member that has only an upper bound. Like an accuracy, that is withheld below minErrors.
func addBound(text map[string]string, bound api.UpperBound, joint api.Score, minErrors int) {
	switch {
	case joint.Number != nil:
		text[mae] = "at least " + ml.Thousands(ml.Round(bound.Error, cmp.Or(joint.Number.Error, bound.Error)/10))
	case bound.Counted-bound.Correct >= minErrors:
		text[accuracy] = fmt.Sprintf("at most %.0f%%", 100*float64(bound.Correct)/float64(bound.Counted))
		text[accuracyDecimal] = text[accuracy]
	}
}

// bar returns {value, low, high} for drawing s as a bar with a confidence interval. The value is the accuracy or, for
// regression, the error, scaled so that the bars of all scores fit between 0 and 1.
func bar(s api.Score, all []api.Score) [3]float64 {
	if s.Number == nil {
		return [3]float64{s.Accuracy, s.Low, s.High}
	}
	longest := 1e-300
	for _, other := range all {
		if other.Number != nil {
			longest = max(longest, other.Number.Error, other.Number.High)
		}
	}
	return [3]float64{s.Number.Error / longest, s.Number.Low / longest, s.Number.High / longest}
}

// remarks returns a sentence for each note on a member. Members with the same note share it.
func remarks(e api.Evaluation) (sentences []string) {
	var notes []string
	names := map[string][]string{}
	for _, s := range e.Ranking() {
		if s.Note != "" && names[s.Note] == nil {
			notes = append(notes, s.Note)
		}
		names[s.Note] = append(names[s.Note], s.Name)
	}
	for _, note := range notes {
		sentences = append(sentences, strings.Join(names[note], ", ")+": "+note+".")
	}
	return sentences
}
