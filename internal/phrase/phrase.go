// Package phrase formats lists, counts and spelling suggestions for messages to users.
package phrase

import (
	"fmt"
	"strings"

	"github.com/agnivade/levenshtein"
)

// Similar returns the entry of words that word is probably a misspelling of, or "".
func Similar(word string, words []string) string {
	if len(word) > 50 {
		return ""
	}
	best, least := "", (1+len(word))/3
	for _, w := range words {
		if d := levenshtein.ComputeDistance(strings.ToLower(word), strings.ToLower(w)); d <= least {
			best, least = w, d-1
		}
	}
	for _, w := range words { // fall back to a substring match, such as Status for Loan_Status
		if best == "" && len(word) > 3 && strings.Contains(strings.ToLower(w), strings.ToLower(word)) {
			best = w
		}
	}
	return best
}

// Count writes "1 row" or "2 rows".
func Count(n int, one, many string) string {
	if n == 1 {
		return "1 " + one
	}
	return fmt.Sprintf("%d %s", n, many)
}

// ColumnNotes collects notes about single columns. Notes of one kind about three or more columns become one note.
type ColumnNotes struct {
	kinds  []string // the keys of byKind, in insertion order
	byKind map[string][]columnNote
}

type columnNote struct{ column, text string }

// Add adds a note, which ends with a full stop. Notes with the same kind may differ in their examples and counts.
func (n *ColumnNotes) Add(kind, column, text string) {
	if n.byKind == nil {
		n.byKind = map[string][]columnNote{}
	}
	if n.byKind[kind] == nil {
		n.kinds = append(n.kinds, kind)
	}
	n.byKind[kind] = append(n.byKind[kind], columnNote{column, text})
}

// Texts returns the notes to show.
func (n *ColumnNotes) Texts() (texts []string) {
	for _, kind := range n.kinds {
		notes := n.byKind[kind]
		if len(notes) < 3 {
			for _, note := range notes {
				texts = append(texts, note.text)
			}
			continue
		}
		var others []string
		for _, note := range notes[1:] {
			others = append(others, note.column)
		}
		texts = append(texts, notes[0].text+" The same goes for "+And(others, 12)+".")
	}
	return texts
}
