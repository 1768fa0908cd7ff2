package question

import (
	"slices"

	"caucus/ml"
)

// markPercentages turns bare numbers in this node's percentage columns into explicit percentages. Only this node knows
// whether its users write 12% as 0.12 or as 12, and teammates may have been trained on either.
func (r *Rows) markPercentages(own []ml.Column, names Names) {
	copied := false
	for j := range own {
		if !own[j].Form.Percent {
			continue
		}
		if !copied {
			r.Values, copied = ml.CloneRows(r.Values), true
		}
		for _, index := range r.Sources(own[j].Name, names) {
			c := own[j]
			if r.FromFile && slices.ContainsFunc(r.Values, func(row ml.Row) bool { // if 12 is 12%, then 1 is 1%
				x, _ := row[index].Number()
				read, _ := c.Read(row[index])
				return x != 0 && x == read
			}) {
				c.Form.Fractions = false
			}
			for _, row := range r.Values {
				if x, ok := c.Read(row[index]); ok {
					row[index] = ml.Percent(x)
				}
			}
		}
	}
}
