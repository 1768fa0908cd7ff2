package dataset

import (
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
)

// Dates returns the date of each row in days since 1970 (NaN if it is unknown), and the name of their column. Of
// several columns of dates, the one with the latest counts: others may be birthdays. Without such a column, a year
// with its month, week or quarter is the date; see ml.Period. It returns nil if the table has no dates.
// The caller must not change them.
func (t *Dataset) Dates() (days []float64, name string) {
	column := -1
	for j, c := range t.Columns {
		if c.Date != "" && !c.Empty && (column < 0 || c.Typical > t.Columns[column].Typical) {
			column = j
		}
	}
	isClock := column >= 0 && table.IsClock(t.Columns[column].Date)
	if period, ok := ml.FindPeriod(slices.Concat(t.Columns, t.Constant)); ok && (column < 0 || isClock) {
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

// valueAt returns a cell. The columns of Constant follow those of Columns: a table may have one year only.
func (t *Dataset) valueAt(row, column int) ml.Value {
	if column < len(t.cells) {
		return t.cells[column].Value(row)
	}
	return ml.Parse(t.Constant[column-len(t.cells)].Example())
}

// Newest returns about a fifth of the rows, which have later dates than all others, the name of the dates, and over
// how many days these rows go. There are no rows without dates, or if they would be too few to measure a model on.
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
