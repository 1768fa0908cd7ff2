package hiddentest

import (
	"slices"

	"caucus/ml/dataset"
)

// Releases 0.7.0 and 0.8.0 asked about fewer unrecognised rows, and their number is hashed into the code for --yes.
// This file keeps those codes valid, since scripts contain them.

// unsureRows080 returns Impact.UnsureRows as those releases counted it.
func (c *change) unsureRows080() (rows int) {
	isKeptBack := func(i int) bool { return c.State.isKeptBack(c.old.Rows[i]) }
	for i, isSuspect := range c.MayBeEdited(c.answer, dataset.IDName, isKeptBack, true) {
		if isSuspect && c.keptBack[i] == mayBeEdited && c.table.Rows[i].isHandedOut() {
			rows++
		}
	}
	return rows
}

// code080 returns the code that those releases printed for this change. It returns "" unless they asked about releasing
// rows or ending the competition, because consent to a column does not extend to rows.
func (n Impact) code080() string {
	n.UnsureRows = n.unsureRows080
	if n.HiddenRows+n.TestRows+n.UnsureRows > 0 {
		return n.code()
	}
	if !n.asksForNewContest() {
		return ""
	}
	n.content = ""
	return n.code()
}

// earlierCodes returns the codes that releases up to 0.9.0, which asked about fewer columns, printed for this change.
func (n Impact) earlierCodes() []string {
	n.Columns = slices.DeleteFunc(slices.Clone(n.Columns), func(name string) bool { return slices.Contains(n.unasked090, name) })
	n.table = ""
	return []string{n.code(), n.code080()}
}
