package question

import (
	"slices"

	"caucus/ml"
)

// signPercentages writes a % behind the bare numbers in the own columns of percentages. Only this node knows
// whether its people mean 12% by 0.12, and teammates may have learnt either.
func (r *Rows) signPercentages(own []ml.Column, names Names) {
	copied := false
	for j := range own {
		if !own[j].Form.Percent {
			continue
		}
		if !copied {
			r.Values, copied = ml.CloneRows(r.Values), true
		}
		for _, place := range r.Sources(own[j].Name, names) {
			c := own[j]
			if r.FromFile && slices.ContainsFunc(r.Values, func(row ml.Row) bool { // one 12 says that the 1 below it is 1%
				x, _ := row[place].Number()
				read, _ := c.Read(row[place])
				return x != 0 && x == read
			}) {
				c.Form.Fractions = false
			}
			for _, row := range r.Values {
				if x, ok := c.Read(row[place]); ok {
					row[place] = ml.Percent(x)
				}
			}
		}
	}
}
