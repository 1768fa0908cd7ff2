package dataset

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// readIDs sets f.id to the column Options.ID and returns its raw cells, or nil without that option. Call it before the
// columns are parsed.
func (f *file) readIDs(target *table.Column) (cells []string, err error) {
	if f.options.ID == "" {
		return nil, nil
	}
	if err := CheckIDColumn(f.options.ID, target.Name, f.unwanted); err != nil {
		return nil, err
	}
	if f.id, err = f.find(f.options.ID); err != nil {
		return nil, fmt.Errorf("--id: %w", err)
	}
	return slices.Collect(f.id.RawCells()), nil
}

// checkIDs replaces the raw cells in t.IDs by normalised ids.
func (f *file) checkIDs(t *Dataset) error {
	if t.IDs == nil {
		return nil
	}
	note, err := t.SetIDs(f.options.ID, t.IDs)
	if note != "" {
		f.note("%s", note)
	}
	return err
}

// CheckIDColumn returns an error if the id column is the target, or one of the dropped columns.
func CheckIDColumn(column, target string, dropped []string) error {
	switch {
	case ml.FindName(dropped, column) >= 0:
		return fmt.Errorf("%s is dropped, so it cannot be the id: teammates could confirm its values. Keep the column, or omit --id", column)
	case ml.ColumnKey(column) == ml.ColumnKey(target):
		return fmt.Errorf("%s is the target, so it cannot be the id. Pass another column to --id", column)
	}
	return nil
}

// SetIDs sets t.IDs from the cells of the id column, one per row. It fails if that column cannot identify most rows. If
// it cannot identify some, the note says so.
func (t *Dataset) SetIDs(column string, cells []string) (note string, err error) {
	ids, unusable := rowmatch.UniqueIDs(cells)
	if 2*unusable > len(ids) {
		const text = "%s cannot be the id: it is missing or repeated in %d of %s. Name a column with unique values"
		return "", fmt.Errorf(text, column, unusable, ml.CountRows(len(ids)))
	}
	t.IDs = ids
	if unusable > 0 {
		note = fmt.Sprintf("%s is missing or repeated in %d of the training rows. They are not matched by id.", column, unusable)
	}
	return note, nil
}

// Sketch summarises the table by its IDs, which must be set. minRows is the privacy threshold.
func (t *Dataset) Sketch(minRows int) rowmatch.Sketch {
	target := slices.Clone(t.Numbers)
	for _, class := range t.Y {
		target = append(target, float64(class))
	}
	return rowmatch.NewSketch(t, t.Columns, target, t.IDs, max(minRows, ml.MinRows))
}
