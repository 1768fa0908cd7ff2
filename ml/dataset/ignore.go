package dataset

import (
	"errors"
	"slices"

	"caucus/ml/internal/phrase"
	"caucus/ml/table"
)

// findIgnored returns the columns of Options.Ignore. In a teammate's file, an unknown name is only a note: its owner may
// have renamed the column since the last start.
func (f *file) findIgnored() (map[*table.Column]bool, error) {
	ignored := map[*table.Column]bool{}
	for _, name := range f.options.Ignore {
		switch c, err := f.find(name); {
		case err == nil:
			ignored[c] = true
		case f.options.IsForeign:
			f.note("%v", err)
		default:
			return nil, err
		}
	}
	return ignored, nil
}

// leaveOutFlag returns the flag to advise against a column. A teammate's file should stay the same table as the others'.
func (f *file) leaveOutFlag() string {
	if f.options.IsForeign {
		return "ignore"
	}
	return "drop"
}

// ignore removes features from t. The rows keep their keys and groups, so t still matches the same table of a teammate.
func (f *file) ignore(t *Dataset, ignored map[*table.Column]bool) error {
	if !slices.ContainsFunc(t.cells, func(c *table.Column) bool { return !ignored[c] }) {
		if !f.options.IsForeign {
			return errors.New("the model would ignore all columns. Name fewer with --ignore")
		}
		f.note("None of the chosen columns is in this table, so the model uses all.") // the node must start after a teacher's edit
		return nil
	}
	for j, c := range slices.Backward(t.cells) {
		if ignored[c] {
			t.Ignored = append(t.Ignored, c.Name)
			t.cells, t.Columns = slices.Delete(t.cells, j, j+1), slices.Delete(t.Columns, j, j+1)
		}
	}
	slices.Reverse(t.Ignored)
	if t.Ignored != nil {
		f.note("The model ignores %s.", phrase.List(t.Ignored))
	}
	return nil
}

// FeatureNames returns the names of t.Columns as the file spells them.
func (t *Dataset) FeatureNames() (names []string) {
	for _, c := range t.cells {
		names = append(names, c.Name)
	}
	return names
}

// leftOut returns the value of t.LeftOut, given all columns of the file but the target.
func (t *Dataset) leftOut(all []*table.Column) (indexes []int) {
	for i, c := range all {
		if k := i - len(indexes); k == len(t.cells) || t.cells[k] != c {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
