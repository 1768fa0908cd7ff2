package privacy

import "caucus/ml"

// PersonColumns says which columns of a labelled row identify its person. The zero value has none.
type PersonColumns struct {
	Names  []string
	Others []string // the features that are known to be no encoding of these
}

// Has reports whether a column is one of them, in any spelling, or a one-hot encoding of one.
func (p PersonColumns) Has(column string) bool {
	return len(p.Names) > 0 && DroppedFeatures([]ml.Column{{Name: column}}, p.Names, p.Others) != nil
}
