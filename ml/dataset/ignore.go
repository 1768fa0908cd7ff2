package dataset

import (
	"errors"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
)

// findIgnored returns the columns named in Options.Ignore. An unknown name is an error, except in a file from a teammate:
// there it only adds a note, because the teammate may have renamed the column since this node last started.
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

// ignore removes the ignored columns from t's features. Keys and Units stay as they are, so t still matches a teammate's
// copy of the table.
func (f *file) ignore(t *Dataset, ignored map[*table.Column]bool) error {
	if !slices.ContainsFunc(t.cells, func(c *table.Column) bool { return !ignored[c] }) {
		if !f.options.IsForeign {
			return errors.New("no feature is left to train on. Exclude fewer columns (--ignore)")
		}
		f.note("None of the selected features is in this table, so the model uses all columns.") // no error: the teammate may have edited the file
		return nil
	}
	if len(ignored) > 0 {
		t.whole = &features{slices.Clone(t.Columns), slices.Clone(t.cells)}
	}
	for j, c := range slices.Backward(t.cells) {
		if ignored[c] {
			t.Ignored = append(t.Ignored, c.Name)
			t.cells, t.Columns = slices.Delete(t.cells, j, j+1), slices.Delete(t.Columns, j, j+1)
		}
	}
	slices.Reverse(t.Ignored)
	if t.Ignored != nil {
		f.note("The model ignores %s.", phrase.And(t.Ignored, 12))
	}
	return nil
}

type features struct {
	columns []ml.Column
	cells   []*table.Column
}

// WithIgnored returns t as it would be without Options.Ignore.
func (t *Dataset) WithIgnored() *Dataset {
	if t.whole == nil {
		return t
	}
	whole := *t
	whole.Columns = t.whole.columns
	whole.cells = t.whole.cells
	return &whole
}

// FeatureNames returns the names of t.Columns as the file spells them.
func (t *Dataset) FeatureNames() (names []string) {
	for _, c := range t.cells {
		names = append(names, c.Name)
	}
	return names
}

// leftOut computes t.LeftOut: the indexes in all of the columns that are not features. all has the file's columns without
// the target.
func (t *Dataset) leftOut(all []*table.Column) (indexes []int) {
	for i, c := range all {
		if k := i - len(indexes); k == len(t.cells) || t.cells[k] != c {
			indexes = append(indexes, i)
		}
	}
	return indexes
}
