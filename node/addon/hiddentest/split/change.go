package split

import (
	"cmp"
	"fmt"
	"slices"

	"caucus/internal/advice"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/input"
)

// Settings says which training table a starting node gives to the members, and what it tests their models on.
type Settings struct {
	Source       *Source // the table to hand out, or nil
	HandOutTyped bool    // the user typed --hand-out at this start, and so agrees to send new rows; false for a saved setting
	NewContest   bool
	KeepsHidden  bool // with a test file, the rows that were hidden before are still not handed out

	Dropped []string // columns excluded with --drop, at this start or the previous one
	Learns  []string // if Source is nil, the columns of this node's training table
	Test    *Test    // if Source is nil, the test file that members are asked about; may be nil
	HasLent []string // if this node has lent a model trained on all rows of a table, that table's columns

	FormerTarget string // the name under which the leaderboards know the target, if the state's columns were renamed

	Others []OtherTest // those of the user's other nodes

	// Dates returns each row's date if the newest rows should become the hidden test, or nil. It is called when a test is
	// drawn.
	Dates func() []float64
}

// An Outcome is the result of Change. Before using it, the caller must have the test's owner confirm
// Impact.Confirmation, if there is one. It must save State before it offers members the training table.
type Outcome struct {
	State   State
	Offered *HandOut // nil if nothing is handed out
	Hidden  *Test    // the test drawn from the table; nil with a separate test file
	Impact  Impact
}

// Change works out which rows members get for training and which stay hidden as the test, after the file or the settings
// have changed. It writes nothing, and does not modify old.
func Change(old State, w Settings) (Outcome, error) {
	o := Outcome{State: old}
	s := &o.State
	s.Tables = slices.Clone(old.Tables)
	s.Dropped = slices.Clone(old.Dropped)
	s.Agreed = slices.Clone(old.Agreed)
	s.Provisional = ""
	s.HandsOut = w.Source != nil
	s.addDropped(w.Dropped)
	o.Impact = Impact{tests: len(old.Tests), EndsContest: w.NewContest && old.Tests != nil, EndsHandOut: old.HandsOut && !s.HandsOut}
	if w.Source == nil {
		s.MarkTrainedOn(w.Learns)
		if t := w.Test; t != nil && t.images == nil {
			o.listTestAnswers(t.cells, t.answer, t.unused, t.Inputs.Has)
		}
		return o, nil
	}
	c := &change{Outcome: &o, Settings: w, answer: w.Source.whole.AnswerName, isProvisional: old.Provisional == w.Source.Terms()}
	s.File, s.Sheet = w.Source.absPath, w.Source.sheetName
	known := slices.Clone(s.Tables)
	c.matching = s.takeTable(w.Source.cells)
	c.isOtherTable = len(known) > 0 && c.old != known[len(known)-1]
	c.FindRows(c.answer, w.Source.unused())
	c.table = c.merged()
	c.findExposures()
	var err error
	if w.Source.test != nil {
		err = c.withholdTest()
	} else {
		err = c.hideRows()
	}
	if err == nil {
		err = c.checkAgreed()
	}
	if err != nil {
		return Outcome{}, err
	}
	c.listRows()
	c.listRowsOfOthers()
	c.listColumns()
	c.listAnswers()
	c.Impact.Edits = c.summariseEdits()
	c.makeOffer()
	return o, nil
}

func (s *State) addDropped(columns []string) {
	for _, name := range columns {
		if name != "" && ml.FindName(s.Dropped, name) < 0 {
			s.Dropped = append(s.Dropped, name)
		}
	}
}

// MarkTrainedOn records that this node's own model is trained on all rows of the table that has these columns.
func (s *State) MarkTrainedOn(columns []string) {
	for i, table := range s.Tables {
		if rowmatch.SharesNames(columns, table.Names) {
			s.Tables[i] = table.edited(func(r *row) { r.IsLearnt = r.IsLearnt || !r.IsAbsent })
		}
	}
}

// AddTable records a table of which members have received all rows but the hidden ones. cells has the hashes by column
// and row.
func (s *State) AddTable(names []string, cells [][]uint32, isHidden []bool) {
	now := &record{Names: names, Cells: cells, Rows: make([]row, len(isHidden))}
	m := s.takeTable(now)
	m.FindRows("", nil)
	r := m.merged()
	r.endContest()
	for i, id := range now.keys() {
		r.Rows[i].ID = id
		if isHidden[i] {
			r.Rows[i].Side = hidden
			r.Drawn = append(r.Drawn, id)
		} else {
			r.Rows[i].Side = handedOut
			r.Rows[i].Offer = 1
		}
	}
	s.Tables = append(s.Tables, r)
	s.Offers = 1
	s.Sent = 1
}

// takeTable finds the saved earlier version of a table, and removes it from s.Tables. It returns a matching of the two
// versions, with no rows paired yet. An empty table stands in if there is no earlier version.
func (s *State) takeTable(now *record) *matching {
	for i, old := range slices.Backward(s.Tables) {
		if m := newMatching(old, now); m.IsRelated() {
			s.Tables = slices.Delete(s.Tables, i, i+1)
			return m
		}
	}
	return newMatching(&record{}, now)
}

// A change holds the working data of Change when members are given a training table.
type change struct {
	*Outcome
	Settings
	*matching
	answer        string // name of the target column
	isProvisional bool   // the source is that of State.Provisional

	isOtherTable bool // the file is not a version of the table that was last handed out

	table     *record    // the saved history of the table's rows, merged with the current file
	exposures []exposure // what members may know of each row of the file
	keptBack  []reason   // for each row, why members were not given it before this change
}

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
	s, rows := c.State, len(c.From)
	mayBeOut := c.MayBeEdited(c.answer, dataset.IsIDName, func(i int) bool { return s.wasSent(c.old.Rows[i]) })
	mayBeKept := c.needConsent()
	inEarlierTest, isLent := c.inEarlierTests(), rowmatch.SharesNames(c.HasLent, c.now.Names)
	c.exposures, c.keptBack = slices.Repeat([]exposure{isNew}, rows), make([]reason, rows)
	for i, r := range c.table.Rows[:rows] {
		switch {
		case s.isKeptBack(r) && r.Side == hidden:
			c.exposures[i], c.keptBack[i] = wasKeptBack, wasHidden
		case s.isKeptBack(r) || c.From[i] < 0 && inEarlierTest[i]:
			c.exposures[i], c.keptBack[i] = wasKeptBack, wasInTest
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
		if test.Cells == nil || !slices.Contains(c.From, -1) {
			continue
		}
		for i, inTest := range rowmatch.EqualOrEditedRows(test.Cells.hashed(), c.now.hashed(), c.answer, c.Source.unused()) {
			found[i] = found[i] || inTest >= 0
		}
	}
	return found
}

// withholdTest marks each row as training data for members, or as withheld if it is also in the separate test file.
func (c *change) withholdTest() error {
	test, known := c.Source.test, 0
	for _, i := range equalRows(c.table, recordOf(test, test.counters()), c.answer) {
		if i >= 0 && c.State.wasSent(c.table.Rows[i]) {
			known++
		}
	}
	if 10*known > len(test.rows) && !c.isProvisional {
		return fmt.Errorf("you have already handed out %d of the %d rows of %s, so members have their labels. Use a test set with other rows", known, len(test.rows), c.Source.testPath)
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
		return fmt.Errorf("all rows of %s are in the test set, so none is left to hand out. %w", c.Source.path, advice.RemoveTest)
	}
	return nil
}

// hideRows decides which rows form the hidden test. The rows hidden so far stay hidden, unless the user asks for a new
// competition or too few of them are left; then it draws new ones.
func (c *change) hideRows() error {
	hiddenRows := c.table.indexes(row.isHidden)
	// A provisional test may be incomplete, and is then drawn again.
	isUnwritten := c.isProvisional && (slices.Contains(c.From, -1) || len(hiddenRows) != len(c.table.Drawn))
	if c.NewContest || isUnwritten || len(hiddenRows) < MinRows {
		return c.begin()
	}
	c.Impact.Deleted = max(0, len(c.old.indexes(row.isHidden))-len(hiddenRows))
	if !slices.Contains(c.From, -1) {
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
		return fmt.Errorf("only %d of the %d rows can be held out, and a test set needs %d. Use a larger table, or a separate test set. %w",
			len(rows), len(units), MinRows, advice.ChooseTestFile)
	}
	if c.table.Drawn != nil && !c.NewContest && !c.isProvisional {
		c.Impact.EndsContest, c.Impact.IsLost = true, true
	}
	c.table.endContest()
	for i := range units {
		c.table.Rows[i].Side = handedOut
	}
	for _, i := range rows {
		r := &c.table.Rows[i]
		r.Side, c.table.Drawn = hidden, append(c.table.Drawn, r.ID)
	}
	key := testKey(c.table.Drawn, c.Source.whole.Target, c.Source.whole.Numbers != nil)
	c.Impact.Resumes = !c.NewContest && slices.ContainsFunc(c.State.Tests, func(t SavedTest) bool { return t.Key == key })
	exposures := rowmatch.Count(table.Pick(c.exposures, rows))
	c.Impact.Drawn, c.Impact.Asked, c.Impact.Known, c.Impact.AreNewest = len(rows), exposures[wasKeptBack], exposures[mayBeHandedOut], hasNewest(dates, rows)
	return nil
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
