package input

import (
	"iter"

	"caucus/ml"
	"caucus/ml/table"
)

// settleDates rewrites dates such as 10/03/2022 in ISO 8601, so that all members read the same day. A teammate could not do
// that: only this node knows whether its users write the day or the month first.
func (r *Rows) settleDates(own []ml.Column, names Names) {
	for j := range own {
		ownForm := own[j].DateForm()
		if ownForm.Date == "" {
			continue
		}
		for _, index := range r.Sources(own[j].Name, names) {
			if form := ownForm.ForDates(r.textsIn(index)); form.KnownOrder() != table.NoOrder {
				r.settleColumn(index, form)
			}
		}
	}
}

func (r *Rows) settleColumn(index int, form table.Form) {
	for i := range r.Values {
		given := r.Values[i][index]
		text, _ := given.Text()
		if _, _, needsOrder := table.DayAndMonth(text); !needsOrder {
			continue
		}
		if r.settled == nil {
			r.Values = ml.CloneRows(r.Values) // they may be the caller's
			r.settled = map[int]bool{}
		}
		r.settled[index] = true
		r.Values[i][index] = form.Read(text).WithOriginal(given.Original())
	}
}

// needsCellAsWritten reports whether a member's column should get the dates in a column of r as they were written, and
// not as they were read. That holds where an order of day and month is a guess: equal spellings are then the best evidence.
func (r *Rows) needsCellAsWritten(c *ml.Column, index int) bool {
	if r.settled[index] {
		return c.Form.IsOrderGuessed || c.Text && c.TextDate == ""
	}
	return index < len(r.forms) && r.forms[index].IsOrderGuessed && c.DateForm().Order() != table.NoOrder
}

// textsIn yields the parsed text of each value in a column, which is empty for a number.
func (r *Rows) textsIn(index int) iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, row := range r.Values {
			if text, _ := row[index].Text(); !yield(text) {
				return
			}
		}
	}
}
