package split

import (
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// checkAgreed fails if members would get new or edited data that the user has not approved by typing --hand-out. Online
// members would download it at once.
func (c *change) checkAgreed() error {
	s := &c.State
	source := c.Source
	if slices.Contains(s.Agreed, source.Terms()) {
		return nil
	}
	switch {
	case c.HandOutTyped || !c.AnyEdited(c.answer):
		s.Agreed = append(s.Agreed, source.Terms())
		return nil
	case len(s.Agreed) == 0: // a pending join saves --hand-out before the table is read
		return fmt.Errorf("the last start ended before it handed out %s. %w", source.path, advice.ConfirmHandOut)
	case slices.Contains(s.Agreed, source.content):
		const text = "with a separate test set, members also get the rows that were hidden so far. %w"
		return fmt.Errorf(text, advice.ConfirmHandOut)
	}
	const text = "%s has changed since you handed it out, and members would get the new version. %w"
	return fmt.Errorf(text, source.path, advice.ConfirmHandOut)
}

// needConsent reports for each row whether it may be a withheld row in an edited form. The rule is: while any withheld
// row is unaccounted for, no unrecognised row leaves without consent.
func (c *change) needConsent() []bool {
	unaccounted := c.Unaccounted(c.old.indexes(c.State.isKeptBack))
	// What looks like another table may be an earlier one with other column names.
	hasWithheldRows := func(r *record) bool { return slices.ContainsFunc(r.Rows, c.State.isKeptBack) }
	mayBeRenamed := c.isOtherTable && slices.ContainsFunc(c.State.Tables, hasWithheldRows)
	if len(unaccounted) == 0 && !mayBeRenamed {
		return make([]bool, len(c.From))
	}
	return c.Unrecognised(unaccounted)
}

// listRows counts the rows that were withheld so far but would now go to members, so that c.Impact can warn the user.
func (c *change) listRows() {
	if c.isProvisional && !c.NewContest {
		return
	}
	leaving := rowmatch.Count(table.Pick(c.keptBack, c.table.indexes(row.isHandedOut)))
	c.Impact.HiddenRows = leaving[wasHidden]
	c.Impact.TestRows = leaving[wasInTest]
	c.Impact.UnsureRows = leaving[mayBeEdited]
	if c.Impact.HiddenRows+c.Impact.TestRows+c.Impact.UnsureRows > 0 {
		c.Impact.content = c.Source.content
	}
}

// listColumns finds the formerly dropped columns that members would now get. It moves them from State.Dropped to c.Impact,
// which warns the user. Each table also remembers its own, since consent to a column does not extend to another table's.
func (c *change) listColumns() {
	s := &c.State
	shared := c.Source.shared().names
	s.addDropped(c.Source.whole.Dropped)
	dropped := slices.Concat(s.Dropped, c.old.Dropped)
	lacksDropped := false // a dropped column is gone, so a new one may be it under another name
	for j, name := range c.old.Names {
		isGone := c.InNew[j] < 0 || ml.FindName(c.now.Names, name) < 0
		if isGone && ml.FindName(dropped, name) >= 0 {
			lacksDropped = true
		}
	}
	for _, name := range shared {
		if j := ml.FindName(s.Dropped, name); j >= 0 {
			c.Impact.Columns = append(c.Impact.Columns, name)
			s.Dropped = slices.Delete(s.Dropped, j, j+1)
		} else if lacksDropped && ml.FindName(c.old.Names, name) < 0 {
			c.Impact.UnsureColumns = append(c.Impact.UnsureColumns, name)
		} else if ml.FindName(c.old.Dropped, name) >= 0 {
			c.Impact.Columns = append(c.Impact.Columns, name)
			c.Impact.table = c.Source.content
		}
	}
	for _, name := range c.table.Names {
		if ml.FindName(dropped, name) >= 0 && ml.FindName(shared, name) < 0 {
			c.table.Dropped = append(c.table.Dropped, name)
		}
	}
}

// listAnswers warns in c.Impact if a change of --label would give the test's labels away: the old target column becomes a
// feature, and members get the features of the test's rows.
func (c *change) listAnswers() {
	shared := c.Source.shared().names
	isShared := func(name string) bool { return ml.FindName(shared, name) >= 0 }
	hidesTheSame := slices.Contains(table.Pick(c.keptBack, c.table.indexes(row.staysBack)), wasHidden)
	var stillKept []string
	for _, name := range c.table.Targets {
		switch {
		case ml.ColumnKey(name) == ml.ColumnKey(c.answer):
		case !isShared(name):
			stillKept = append(stillKept, name)
		case hidesTheSame:
			c.Impact.Answers = append(c.Impact.Answers, name)
		}
	}
	c.table.Targets = append(stillKept, c.answer)
	switch test := c.Source.test; {
	case test != nil:
		c.listTestAnswers(recordOf(test, test.counters()), c.answer, c.Source.unused(), isShared)
	case c.Impact.Drawn > 0:
		c.listTestAnswers(c.now.pick(c.table.indexes(row.isHidden)), c.answer, c.Source.unused(), isShared)
	}
}

// listTestAnswers adds a warning to o.Impact if the new test would reveal an earlier test's labels, because the old target
// column is now a feature. The parameter now holds the new test's rows, and isSent reports whether members get a column.
func (o *Outcome) listTestAnswers(now *record, answer string, unused []string, isSent func(column string) bool) {
	o.State.Tests = slices.Clone(o.State.Tests)
	for i, kept := range o.State.Tests {
		if kept.Cells == nil || kept.AnswersLeft {
			continue
		}
		m := newMatching(kept.Cells, now)
		name := m.NewName(kept.Answer)
		if name == "" || len(now.Rows) == 0 || ml.ColumnKey(name) == ml.ColumnKey(answer) || !isSent(name) {
			continue
		}
		m.FindRows(answer, unused)
		if !m.SurelyOverlap() && slices.Max(equalRows(kept.Cells, now, answer)) < 0 {
			continue
		}
		o.State.Tests[i].AnswersLeft = true
		if !slices.Contains(o.Impact.Answers, name) {
			o.Impact.Answers = append(o.Impact.Answers, name)
		}
	}
}
