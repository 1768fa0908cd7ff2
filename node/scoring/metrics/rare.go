package metrics

import (
	"fmt"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
)

// Rare reports the ensemble prediction's true and false positives for rare labels, which accuracy hides. For privacy, the
// sentences give no row count below minRows.
func Rare(e api.Evaluation, minRows int) (found note.List) {
	for l, label := range e.Classes {
		rows, right, falseAlarms := countsOf(e.Confusion, l)
		switch {
		case rows == 0 || 2*rows*len(e.Classes) >= e.Joint.Counted || len(found) == ml.MaxNamedColumns:
		case rows < minRows:
			found = append(found, note.TooRare.With("label", label, "least", minRows))
		default:
			values := []any{"label", label, "rows", rows, "found", right, "false_alarms", falseAlarms, "least", minRows}
			if known, anyone, alarms := countsOf(e.ConfusionAnyone, l); known > 0 && anyone != right {
				values = append(values, "anyone", true, "found_anyone", anyone, "false_alarms_anyone", alarms)
			}
			if names := unmeasuredVoters(e); names != nil {
				values = append(values, "without", phrase.NamesAnd(names))
			}
			found = append(found, note.RareLabel.With(values...))
		}
	}
	return found
}

// MergeRare returns one note for the findings of Rare.
func MergeRare(found note.List) note.List {
	if len(found) < 2 {
		return found
	}
	var labels, recalls []string
	for _, n := range found {
		labels = append(labels, fmt.Sprint(n.Values["label"]))
		recalls = append(recalls, fmt.Sprint(n.Values["found"], " of ", n.Values["rows"]))
	}
	return note.List{note.RareLabels.With("labels", labels, "recalls", recalls, "without", found[0].Values["without"])}
}

// countsOf returns a label's number of rows, true positives and false positives.
func countsOf(confusion [][]int, label int) (rows, found, falseAlarms int) {
	for right, counts := range confusion {
		for predicted, n := range counts {
			if right == label {
				rows += n
			}
			if predicted == label && right == label {
				found += n
			} else if predicted == label {
				falseAlarms += n
			}
		}
	}
	return rows, found, falseAlarms
}

// unmeasuredVoters names the members that influence the ensemble's predictions in normal use, but had no vote scored in e.
func unmeasuredVoters(e api.Evaluation) (names []string) {
	for _, s := range e.Members {
		if s.Counted == 0 && (s.Counts >= minDifference || s.CountsAnyone != nil && *s.CountsAnyone >= minDifference) {
			names = append(names, s.Name)
		}
	}
	return names
}
