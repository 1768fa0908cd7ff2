package split

import (
	"cmp"
	"slices"

	"caucus/ml/table"
	"caucus/node/input"
)

// makeOffer builds the members' training table (c.Offered) and the hidden test (c.Hidden), and stores c.table in the state.
func (c *change) makeOffer() {
	t := c.newHandOut()
	s := &c.State
	if t.Digest != s.Digest {
		s.Digest = t.Digest
		s.Offers++
	}
	t.number = s.Offers
	s.Columns = t.Columns
	s.addOffered(c.table)
	c.Offered = t
	if c.Source.test == nil {
		c.Hidden = c.newHiddenTest()
		c.Hidden.setOffered(t)
		c.Impact.IsTrainedOnTest = t.isTrainedOnTest
	}
}

// newHandOut returns the members' training table, which has no number yet.
func (c *change) newHandOut() *HandOut {
	shared := c.Source.shared()
	rows := c.table.indexes(row.isHandedOut)
	c.orderRows(rows)
	t := &HandOut{
		Offer:    NewOffer(c.answer, c.Source.whole.Numbers != nil),
		CSV:      shared.pick(rows).text(','),
		Rows:     len(rows),
		Withheld: len(c.table.indexes(row.isWithheld)) - c.Impact.StillHidden,
		Columns:  shared.names,
	}
	t.Digest = t.Hash()
	t.isTrainedOnTest = slices.ContainsFunc(c.table.Rows, func(r row) bool { return r.staysBack() && r.IsLearnt })
	return t
}

// addOffered appends the table whose handed-out rows are offered as version s.Offers. It withdraws the offer of all other
// rows that no member has downloaded.
func (s *State) addOffered(offered *record) {
	s.Tables = append(s.Tables, offered)
	for i, known := range s.Tables {
		s.Tables[i] = known.edited(func(r *row) {
			isOffered := known == offered && r.isHandedOut()
			switch {
			case isOffered && r.Offer == 0:
				r.Offer = s.Offers
			case !isOffered && !s.wasSent(*r):
				r.Offer = 0
			}
		})
	}
}

// newHiddenTest returns the test of the hidden rows, not yet prepared.
func (c *change) newHiddenTest() *Test {
	rows := c.table.indexes(row.isHidden)
	t := &Test{
		IsHidden:    true,
		Units:       table.Pick(c.Source.whole.Units, rows),
		Version:     c.table.version(c.answer),
		LastVersion: c.old.version(c.answer),
		Columns:     input.NewNames(c.table.Names),
		path:        c.Source.path,
		file:        c.Source.shared().pick(rows).clone(),
		label:       c.answer,
		drawn:       c.table.Drawn,
	}
	for _, i := range rows {
		t.IDs = append(t.IDs, c.table.Rows[i].ID)
	}
	for _, name := range c.old.Targets {
		if c.NewName(name) == c.answer {
			t.formerTarget = cmp.Or(c.FormerTarget, name)
		}
	}
	return t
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
