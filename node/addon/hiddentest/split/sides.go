package split

import (
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// A reason says why a row must not be given to members unless the test's owner agrees.
type reason int

const (
	noReason reason = iota
	wasHidden
	wasInTest
	mayBeEdited // the row looks new, but may be an edited version of one that was withheld from members
)

// findExposures works out for each row whether members may have seen it (c.exposures), and why it was withheld
// (c.keptBack).
func (c *change) findExposures() {
	s := c.State
	rows := len(c.From)
	mayBeOut := c.MayBeEdited(c.answer, dataset.IsIDName, func(i int) bool { return s.wasSent(c.old.Rows[i]) })
	mayBeKept := c.needConsent()
	inEarlierTest := c.inEarlierTests()
	isLent := rowmatch.SharesNames(c.HasLent, c.now.Names)
	c.exposures = slices.Repeat([]exposure{isNew}, rows)
	c.keptBack = make([]reason, rows)
	for i, r := range c.table.Rows[:rows] {
		switch {
		case s.isKeptBack(r) && r.Side == hidden:
			c.exposures[i] = wasKeptBack
			c.keptBack[i] = wasHidden
		case s.isKeptBack(r) || (c.From[i] < 0 && inEarlierTest[i]):
			c.exposures[i] = wasKeptBack
			c.keptBack[i] = wasInTest
		case mayBeKept[i]:
			c.keptBack[i] = mayBeEdited
		}
		if s.wasSent(r) || mayBeOut[i] {
			c.exposures[i] = mayBeHandedOut
		}
		c.table.Rows[i].IsLearnt = r.IsLearnt || isLent
	}
}

// inEarlierTests reports for each row whether it was in an earlier test file.
func (c *change) inEarlierTests() []bool {
	found := make([]bool, len(c.From))
	for _, test := range c.State.Tests {
		if test.Cells == nil || !c.hasNewRows() {
			continue
		}
		from := rowmatch.EqualOrEditedRows(test.Cells.hashed(), c.now.hashed(), c.answer, c.Source.unused())
		for i, inTest := range from {
			found[i] = found[i] || inTest >= 0
		}
	}
	return found
}

// chooseSides decides for each row whether it is handed out, hidden or withheld.
func (c *change) chooseSides() error {
	if c.Source.test != nil {
		return c.withholdTest()
	}
	return c.hideRows()
}

// withholdTest marks each row as training data for members, or as withheld if it is also in the separate test file.
func (c *change) withholdTest() error {
	test := c.Source.test
	known := 0
	for _, i := range equalRows(c.table, recordOf(test, test.counters()), c.answer) {
		if i >= 0 && c.State.wasSent(c.table.Rows[i]) {
			known++
		}
	}
	if 10*known > len(test.rows) && !c.isProvisional {
		const text = "you have already handed out %d of the %d rows of %s, so members have their labels. " +
			"Use a test set with other rows"
		return fmt.Errorf(text, known, len(test.rows), c.Source.testPath)
	}
	c.table.endContest()
	for i, isInTest := range c.Source.inTest(c.exposures) {
		r := &c.table.Rows[i]
		switch {
		case isInTest:
			r.Side = withheld
		case c.KeepsHidden && r.WasHidden && c.State.isKeptBack(*r):
			c.Impact.StillHidden++
		default:
			r.Side = handedOut
		}
		if isInTest && c.State.wasSent(*r) {
			c.Impact.KnownInTest++
		}
	}
	c.Impact.KnownInTest = max(c.Impact.KnownInTest, known)
	if c.table.indexes(row.isHandedOut) == nil {
		const text = "all rows of %s are in the test set, so none is left to hand out. %w"
		return fmt.Errorf(text, c.Source.path, advice.RemoveTest)
	}
	return nil
}

// hideRows decides which rows form the hidden test. The rows hidden so far stay hidden, unless the user asks for a new
// competition or too few of them are left; then it draws new ones.
func (c *change) hideRows() error {
	hiddenRows := c.table.indexes(row.isHidden)
	// A provisional test may be incomplete, and is then drawn again.
	isUnwritten := c.isProvisional && (c.hasNewRows() || len(hiddenRows) != len(c.table.Drawn))
	if c.NewContest || isUnwritten || len(hiddenRows) < MinRows {
		return c.begin()
	}
	c.Impact.Deleted = max(0, len(c.old.indexes(row.isHidden))-len(hiddenRows))
	if !c.hasNewRows() {
		return nil
	}
	units := c.units()
	hiddenUnits := rowmatch.Count(table.Pick(units, hiddenRows))
	for i, from := range c.From {
		if from < 0 && hiddenUnits[units[i]] > 0 {
			c.table.Rows[i].Side = withheld
		}
	}
	return nil
}

// begin draws the hidden rows of a new competition.
func (c *change) begin() error {
	units := c.units()
	var dates []float64
	if c.Dates != nil && (!c.isProvisional || c.NewContest) {
		dates = c.Dates()
	}
	rows := draw(c.Source.shared().without(c.answer).keys(), units, c.exposures, dates)
	if len(rows) < MinRows {
		const text = "only %d of the %d rows can be held out, and a test set needs %d. " +
			"Use a larger table, or a separate test set. %w"
		return fmt.Errorf(text, len(rows), len(units), MinRows, advice.ChooseTestFile)
	}
	if c.table.Drawn != nil && !c.NewContest && !c.isProvisional {
		c.Impact.EndsContest = true
		c.Impact.IsLost = true
	}
	c.table.endContest()
	for i := range units {
		c.table.Rows[i].Side = handedOut
	}
	for _, i := range rows {
		c.table.Rows[i].Side = hidden
		c.table.Drawn = append(c.table.Drawn, c.table.Rows[i].ID)
	}
	key := testKey(c.table.Drawn, c.Source.whole.Target, c.Source.whole.Numbers != nil)
	c.Impact.Resumes = !c.NewContest && slices.ContainsFunc(c.State.Tests, func(t SavedTest) bool { return t.Key == key })
	exposures := rowmatch.Count(table.Pick(c.exposures, rows))
	c.Impact.Drawn = len(rows)
	c.Impact.Asked = exposures[wasKeptBack]
	c.Impact.Known = exposures[mayBeHandedOut]
	c.Impact.AreNewest = hasNewest(dates, rows)
	return nil
}
