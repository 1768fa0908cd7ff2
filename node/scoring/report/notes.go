package report

import (
	"slices"

	"caucus/node/api"
	"caucus/node/note"
)

const withheldNotes = "further notes are withheld, since they may reveal data. They can affect the scores: " +
	"caucus evaluate prints them"

// shareableNotes returns the notes of e for a report, redacted where necessary. A note without a finding is free text
// that may quote a row, so it is withheld. The last note then says so.
func shareableNotes(e api.Evaluation) (notes []string) {
	isOnRareClasses := func(n note.Note) bool { return n.Code == note.RareLabels.Code } // see rareClasses
	withheld := slices.DeleteFunc(e.NoteList(), isOnRareClasses).Texts()
	for _, f := range e.Findings {
		// For a test file, e.Notes names the missing features only in free text.
		if !slices.Contains(e.Notes, f.Text) && f.Code != note.ScoredWithout.Code {
			continue
		}
		text := f.Text
		if note.MayQuoteData(f.Code) || revealsSmallCount(e, f) {
			text = note.Redacted(f.Code, f.Values)
		}
		switch {
		case f.Code == note.RareLabel.Code, f.Code == note.TooRare.Code: // see rareClasses
		case text == "":
			continue
		default:
			notes = append(notes, text)
		}
		withheld = slices.DeleteFunc(withheld, func(text string) bool { return text == f.Text })
	}
	if len(withheld) > 0 {
		notes = append(notes, withheldNotes)
	}
	return notes
}

// revealsSmallCount reports whether a count below e.MinRows may follow from f.
func revealsSmallCount(e api.Evaluation, f api.EvaluationFinding) bool {
	m := newMatrix(e.Confusion, e.MinRows)
	if f.Code == note.Balanced.Code {
		return m.hasSmall()
	}
	rows, _ := f.Values["rows"].(int)
	if fromJSON, ok := f.Values["rows"].(float64); ok {
		rows = int(fromJSON)
	}
	return rows > 0 && slices.ContainsFunc([]int{rows, e.Joint.Counted - rows}, m.isSmall)
}
