package split

import (
	"cmp"
	"slices"

	"caucus/ml/table"
	"caucus/node/input"
)

// makeOffer builds the members' training table (c.Offered) and the hidden test (c.Hidden), and stores c.table in the state.
func (c *change) makeOffer() {
	s, whole, shared := &c.State, c.Source.whole, c.Source.shared()
	out, hiddenRows, withheldRows := c.table.indexes(row.isHandedOut), c.table.indexes(row.isHidden), c.table.indexes(row.isWithheld)
	c.orderRows(out)
	t := &HandOut{Offer: NewOffer(c.answer, whole.Numbers != nil), CSV: shared.pick(out).text(',')}
	t.Digest, t.Rows, t.Withheld, t.Columns = t.Hash(), len(out), len(withheldRows)-c.Impact.StillHidden, shared.names
	if t.Digest != s.Digest {
		s.Digest = t.Digest
		s.Offers++
	}
	t.number, s.Columns = s.Offers, shared.names
	t.isTrainedOnTest = slices.ContainsFunc(table.Pick(c.table.Rows, append(withheldRows, hiddenRows...)), func(r row) bool { return r.IsLearnt })
	s.Tables = append(s.Tables, c.table)
	for i, table := range s.Tables {
		s.Tables[i] = table.edited(func(r *row) {
			if isOffered := table == c.table && r.isHandedOut(); isOffered && r.Offer == 0 {
				r.Offer = t.number
			} else if !isOffered && !s.wasSent(*r) {
				r.Offer = 0
			}
		})
	}
	c.Offered = t
	if c.Source.test != nil {
		return
	}
	c.Hidden = &Test{
		IsHidden:    true,
		Version:     c.table.version(c.answer),
		LastVersion: c.old.version(c.answer),
		Columns:     input.NewNames(c.table.Names),
		path:        c.Source.path,
		file:        shared.pick(hiddenRows).clone(),
		label:       c.answer,
		drawn:       c.table.Drawn,
	}
	for _, name := range c.old.Targets {
		if c.NewName(name) == c.answer {
			c.Hidden.formerTarget = cmp.Or(c.FormerTarget, name)
		}
	}
	for _, r := range table.Pick(c.table.Rows, hiddenRows) {
		c.Hidden.IDs = append(c.Hidden.IDs, r.ID)
	}
	c.Hidden.Units = table.Pick(whole.Units, hiddenRows)
	c.Hidden.setOffered(t)
	c.Impact.IsTrainedOnTest = t.isTrainedOnTest
}

// orderRows sorts the indexes of the rows to hand out. Row order affects training, so the rows keep their earlier order
// even if the file was sorted since. Only if one of the rows has no Position yet do all of them take the file's order.
func (c *change) orderRows(out []int) {
	rows := c.table.Rows
	if slices.ContainsFunc(out, func(i int) bool { return rows[i].Position == 0 }) {
		for i := range rows {
			rows[i].Position = 0
		}
		for k, i := range out {
			rows[i].Position = int32(k + 1)
		}
	}
	slices.SortFunc(out, func(a, b int) int { return int(rows[a].Position - rows[b].Position) })
}
