package phrase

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
		texts = append(texts, notes[0].text+" The same goes for "+List(others)+".")
	}
	return texts
}
