package table

import (
	"cmp"

	"caucus/internal/phrase"
)

// InferForms sets each column's Form, and returns notes for the user. An ambiguous decimal mark or date order follows the
// majority of the other columns. separator is that of the file's cells.
func InferForms(columns []*Column, separator rune) []string {
	commas, dayFirst := 0, 0        // each unambiguous column votes: +1 for decimal commas or day-first dates, -1 for the opposite
	isShown := map[DateOrder]bool{} // see orderEvidence
	for _, c := range columns {
		form, sure := c.evidence.form()
		c.Form, c.unsure = form, !sure
		isShown[form.KnownOrder()] = true
		switch {
		case !sure:
		case form.Comma:
			commas++
		case isDayFirst(form.Date):
			dayFirst++
		case isMonthFirst(form.Date):
			dayFirst--
		case c.evidence.points > 0:
			commas--
		}
	}
	if commas == 0 && separator != ';' { // files with decimal commas normally use ; as the separator
		commas = -1
	}
	var notes phrase.ColumnNotes
	for _, c := range columns {
		if c.unsure && c.Form.Date == "" && commas != 0 {
			c.Form.Comma, c.unsure = commas > 0, false
		}
		if order := cmp.Or(dayFirst, max(0, commas)); c.unsure && c.Form.Date != "" && order != 0 {
			c.Form.Date, c.unsure = c.evidence.dateLayout(order > 0), false
		}
		if isShown[c.Form.Order()] && isShown[DayFirst] != isShown[MonthFirst] {
			c.Form.IsOrderGuessed = false
		}
		c.notes(&notes)
	}
	return notes.Texts()
}
