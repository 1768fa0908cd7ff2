package dataset

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// Dates returns the date of each row in days since 1970 (NaN if unknown) and the column's name, or nil if there are no
// dates. Of several date columns it picks the one with the latest median, since the others may be birthdays. Columns with
// only a time of day are skipped. Without a date column it combines a year with its month, week or quarter; see ml.Period.
// The caller must not modify days.
func (t *Dataset) Dates() (days []float64, name string) {
	column := -1
	for j, c := range t.Columns {
		if c.Date != "" && !table.IsClock(c.Date) && !c.Empty && (column < 0 || c.Typical > t.Columns[column].Typical) {
			column = j
		}
	}
	if period, ok := ml.FindPeriod(slices.Concat(t.Columns, t.Constant)); ok && column < 0 {
		days = make([]float64, t.Len())
		for i := range days {
			days[i] = period.Day(t.valueAt(i, period.Year), t.valueAt(i, period.Part))
		}
		return days, period.Name
	}
	if column < 0 {
		return nil, ""
	}
	return t.cells[column].Numbers, t.Columns[column].Name
}

// valueAt returns a cell. column is an index into t.Columns followed by t.Constant: if all rows are from one year, the
// year column is in t.Constant.
func (t *Dataset) valueAt(row, column int) ml.Value {
	if column < len(t.cells) {
		return t.cells[column].Value(row)
	}
	return ml.Parse(t.Constant[column-len(t.cells)].Example())
}

// Newest returns roughly the newest fifth of the rows, the name of the date column, and how many days these rows span. It
// returns no rows if there are no dates, or too few rows to evaluate a model on.
func (t *Dataset) Newest() (rows []int, name string, days float64) {
	dates, name := t.Dates()
	sorted := slices.DeleteFunc(slices.Clone(dates), math.IsNaN)
	if len(sorted) == 0 {
		return nil, "", 0
	}
	slices.Sort(sorted)
	first, _ := slices.BinarySearch(sorted, sorted[len(sorted)*4/5])
	if first == 0 || first < len(sorted)/2 || len(sorted)-first < 6 {
		return nil, "", 0
	}
	for i, date := range dates {
		if date >= sorted[first] {
			rows = append(rows, i)
		}
	}
	return rows, name, sorted[len(sorted)-1] - sorted[first-1]
}

// utcNote returns the first result of c.UTCNote for the cells, or "".
func utcNote(c *ml.Column, cells *table.Column) string {
	for row := range cells.Len() {
		if note := c.UTCNote(cells.Cell(row)); note != "" {
			return note
		}
	}
	return ""
}
