package dataset

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// Inputs returns, for each entry of Columns, the input of an external model that was trained on this table. The types are
// those of pandas.read_csv, with two exceptions. Zero-padded codes are strings. Measurements such as 85 kg or $1,200 are
// numbers if they have too many distinct values to be categories, since a model needs them parsed.
//
// A numeric input has categories too if it may be categorical, for a caller who learns that the model takes strings.
func (t *Dataset) Inputs() []ml.Input {
	inputs := make([]ml.Input, len(t.cells))
	for j, c := range t.cells {
		switch {
		case t.Columns[j].Picture:
			inputs[j].Type = ml.TypeFloat
		case c.Form.Date != "":
			inputs[j] = ml.Input{Type: ml.TypeString, Date: withExactLayout(t.Columns[j], c)}
		case t.Columns[j].IsFreeText():
			inputs[j].Type = ml.TypeString
		default:
			categories := originalCategories(c)
			inputs[j] = ml.NewInput(impliedType(c, categories), categories)
		}
	}
	return inputs
}

// withExactLayout returns a date column whose layout spells dates as its cells do.
func withExactLayout(column ml.Column, c *table.Column) *ml.Column {
	cells := make([]string, c.Len())
	for i := range cells {
		cells[i] = c.Cell(i).Original()
	}
	column.Date = table.ExactLayout(column.Date, cells)
	return &column
}

// originalCategories returns a column's distinct cells as the file has them, most common first, or nil for measurements.
func originalCategories(c *table.Column) []string {
	if !c.Form.Text && !c.HasFewNumbers() && !c.HasCodes() {
		return nil
	}
	counts := map[string]int{}
	for i := range c.Len() {
		if cell := c.Cell(i).Original(); !table.IsNA(cell) {
			counts[cell]++
		}
	}
	return slices.SortedFunc(maps.Keys(counts), func(a, b string) int {
		return cmp.Or(cmp.Compare(counts[b], counts[a]), cmp.Compare(a, b))
	})
}

func impliedType(c *table.Column, categories []string) ml.Type {
	isString := func(cell string) bool {
		cell = strings.TrimSpace(cell)
		isNumber := strings.TrimLeft(cell, "0123456789.,eE+-%") == "" && !strings.HasSuffix(cell, "+")
		return table.IsCode(cell) || !isNumber && !table.IsMissingNumber(cell)
	}
	isFloat := func(x float64) bool { return x != math.Trunc(x) } // true for NaN: pandas has no missing integers
	hasPoint := func(cell string) bool { return strings.Contains(cell, ".") }
	switch {
	case c.Form.Text && table.AreBools(categories):
		return ml.TypeBool
	case c.Form.Text, slices.ContainsFunc(categories, isString):
		return ml.TypeString
	case c.Form.Percent, slices.ContainsFunc(c.Numbers, isFloat), slices.ContainsFunc(categories, hasPoint):
		return ml.TypeFloat
	}
	return ml.TypeInteger
}

// An UnusedColumn is of no use to built-in models, like a name, an id or a constant. An external model may still read it.
type UnusedColumn struct {
	Name  string
	Text  bool
	cells *table.Column
}

// Cell returns the column's value in a row of the dataset, with its original text.
func (u UnusedColumn) Cell(row int) ml.Value { return u.cells.Cell(row) }

// FindUnused returns the entry of Unused with that name, in any spelling. t may be nil.
func (t *Dataset) FindUnused(name string) (UnusedColumn, bool) {
	for i := 0; t != nil && i < len(t.Unused); i++ {
		if ml.ColumnKey(t.Unused[i].Name) == ml.ColumnKey(name) {
			return t.Unused[i], true
		}
	}
	return UnusedColumn{}, false
}

// HasSymbols reports whether a numeric column is written like 85 kg, 12% or $1,200.
func (t *Dataset) HasSymbols(column int) bool { return t.cells[column].HasSymbols() }

// NameInFile returns the file's spelling of a column's name. Columns has standard names for Iris.
func (t *Dataset) NameInFile(column int) string { return t.cells[column].Name }
