package ml

import (
	"cmp"
	"slices"

	"caucus/ml/table"
)

// DateValue returns days since 1970 as they would come from a file with this date column: in ISO 8601, with the column's
// spelling as the original. A model in Python or behind a URL could not read the number.
func (c *Column) DateValue(days float64) Value {
	iso := table.ISODate(table.Date(days), table.IsClock(c.Date))
	return Text(iso).WithOriginal(table.FormatDate(c.Date, days))
}

// WithDateTexts replaces the numbers in the date columns of row by their DateValue, in place. A cell keeps its original.
func WithDateTexts(row Row, columns []Column) Row {
	for j := range columns {
		given := row[j]
		days, isNumber := given.Number()
		if !isNumber || columns[j].Date == "" {
			continue
		}
		row[j] = columns[j].DateValue(days)
		if given.HasOriginal() {
			row[j] = row[j].WithOriginal(given.Original())
		}
	}
	return row
}

// DateForm returns the form of the column's dates, whether its model gets them as numbers or as text. The form has no Date
// if the column has no dates.
func (c *Column) DateForm() table.Form {
	return table.Form{Date: cmp.Or(c.Date, c.TextDate), Past: c.Form.Past, IsOrderGuessed: c.Form.IsOrderGuessed}
}

// spellDate returns v as this date column writes it. What is no date stays as it was given.
func (c *Column) spellDate(v Value) string {
	days, ok := c.Read(v)
	if !ok {
		return v.Original()
	}
	return table.SpellDate(c.Date, days, v.Original())
}

// dateAsText returns v as a column with a TextDate writes it. ok is false unless v was given as a date: the model may have
// its own reading of a plain number, such as 20230301.
func (c *Column) dateAsText(v Value) (_ Value, ok bool) {
	text, _ := v.Text()
	days, ok := c.DateForm().Number(text)
	if !ok {
		return v, false
	}
	return Text(table.SpellDate(c.TextDate, days, v.Original())), true
}

// listsDate reports whether a text column has a category for v as it was written, or as the column would write that date.
func (c *Column) listsDate(v Value) bool {
	if c.TextDate != "" {
		v, _ = c.dateAsText(v)
	}
	return slices.Contains(c.Values, v.Original())
}

// WithDatesOf returns c with the TextDate of each text column in which its training rows have dates.
func (c Card) WithDatesOf(rows []Row) Card {
	c.Columns = slices.Clone(c.Columns)
	cells := make([]string, len(rows))
	for j, column := range c.Columns {
		if !column.Text {
			continue
		}
		for i, row := range rows {
			cells[i] = row.At(j).String()
		}
		form := table.InferDateForm(cells)
		c.Columns[j].TextDate = form.Date
		c.Columns[j].Form.Past = form.Past
	}
	return c
}
