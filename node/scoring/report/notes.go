package report

import (
	"slices"

	"caucus/node/api"
	"caucus/node/scoring/finding"
)

const withheldNotes = "further notes are withheld, since they may reveal data. They can affect the scores: " +
	"caucus evaluate prints them"

// shareableNotes returns the notes of e for a report, redacted where necessary. A note without a finding is free text
// that may quote a row, so it is withheld. The last note then says so.
func shareableNotes(e api.Evaluation) (notes []string) {
	withheld := slices.Clone(e.Notes)
	for _, f := range e.Findings {
		// For a test file, e.Notes names the missing features only in free text.
		if !slices.Contains(e.Notes, f.Text) && !finding.ScoredWithout.Is(f) {
			continue
		}
		text := f.Text
		if finding.MayQuoteData(f) || revealsSmallCount(e, f) {
			text = finding.Redacted(f)
		}
		switch {
		case finding.RareLabel.Is(f), finding.TooRare.Is(f): // see rareClasses
		case text == "":
			continue
		default:
			notes = append(notes, text)
		}
		withheld = slices.DeleteFunc(withheld, func(note string) bool { return note == f.Text })
	}
	if len(withheld) > 0 {
		notes = append(notes, withheldNotes)
	}
	return notes
}

// revealsSmallCount reports whether a count below e.MinRows may follow from f.
func revealsSmallCount(e api.Evaluation, f api.EvaluationFinding) bool {
	m := newMatrix(e.Confusion, e.MinRows)
	switch {
	case finding.Balanced.Is(f):
		return m.hasSmall()
	case finding.LaterDates.Is(f):
		return hasSmallClass(e)
	}
	rows, _ := f.Values["rows"].(int)
	if fromJSON, ok := f.Values["rows"].(float64); ok {
		rows = int(fromJSON)
	}
	return rows > 0 && slices.ContainsFunc([]int{rows, e.Joint.Counted - rows}, m.isSmall)
}
