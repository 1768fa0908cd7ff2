package privacy

import "caucus/ml"

// PersonColumns says which columns of a labelled row identify its person.
type PersonColumns struct {
	Names  []string
	Others []string // the features that are known to be neither these nor an encoding of them
}

// Has reports whether a column is one of them, in any spelling, or a one-hot encoding of one. For a column that the node's
// table lacks, a name such as email suffices: the rows may be older than the table, or from another file.
func (p PersonColumns) Has(name string) bool {
	column := ml.Column{Name: name, Text: true}
	if column.HasPersonName() && ml.FindName(p.Others, name) < 0 {
		return true
	}
	return len(p.Names) > 0 && DroppedFeatures([]ml.Column{column}, p.Names, p.Others) != nil
}
