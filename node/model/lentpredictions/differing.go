package lentpredictions

import (
	"slices"
	"time"

	"caucus/ml"
)

// dateLayouts are the spellings of a date that DifferingColumn tries: first as pandas prints it, then as files have it.
var dateLayouts = []string{time.DateTime, "01/02/2006", "02/01/2006", "1/2/2006", "2/1/2006", "02.01.2006", "02-01-2006", "2006/01/02", "20060102"}

// DifferingColumn names the column that keeps rows from being found, or returns "" if that is unknown. It knows a column
// if a row is found with that cell emptied or its date respelled, or if exactly the rows with a gap in it are not found.
func (m *Model) DifferingColumn(rows []ml.Row) string {
	const maxCells = 20_000 // to hash for each variant; a trial hashes its whole row
	var found, unknown []ml.Row
	for i, row := range rows {
		if m.find(i, row) == nil {
			unknown = append(unknown, row)
		} else {
			found = append(found, row)
		}
	}
	tried := unknown[:min(len(unknown), 10, maxCells/max(1, len(m.keyed)*len(m.keyed)))]
	for _, j := range m.keyed {
		hasGap := func(row ml.Row) bool { return row.At(j).IsUnknown() }
		isFilled := func(row ml.Row) bool { return !hasGap(row) }
		gapsDiffer := len(found) > 0 && len(unknown) >= ml.MinRows && !slices.ContainsFunc(found, hasGap) && !slices.ContainsFunc(unknown, isFilled)
		if gapsDiffer || slices.ContainsFunc(tried, func(row ml.Row) bool { return m.findsVariant(row, j) }) {
			return m.card.Columns[j].Name
		}
	}
	return ""
}

// findsVariant reports whether the row is found once its cell in one column is emptied, or respelled as a date.
func (m *Model) findsVariant(row ml.Row, column int) bool {
	variants := []ml.Value{{}}
	for _, from := range append([]string{time.DateOnly}, dateLayouts...) {
		if date, err := time.Parse(from, row.At(column).Original()); err == nil {
			for _, to := range dateLayouts {
				variants = append(variants, ml.Text(date.Format(to)))
			}
		}
	}
	edited := slices.Clone(row)
	return slices.ContainsFunc(variants, func(cell ml.Value) bool {
		edited[column] = cell
		return m.findByCells(edited) != nil
	})
}
