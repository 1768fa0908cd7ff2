package hiddentest

import (
	"errors"
	"fmt"
	"slices"

	"caucus/ml"
)

// A Wish is what the owner of a node starts it with.
type Wish struct {
	Source       *Source // nil: nothing is handed out
	HandOutTyped bool    // now, and not only some time ago. That is the yes for new rows
	NewContest   bool

	Dropped []string // the columns that are left out now, or were at the last start
	Learns  []string // without a Source: the columns of the table that the own model learns
	Test    *Test    // without a Source: the test file that members are asked about, or nil
	HasLent []string // the columns of a table that a lent copy has learnt in full

	// Dates is called when a contest begins. It returns the date of each row if the newest ones are to be hidden, or nil.
	Dates func() []float64
}

// An Outcome is what comes of a Wish. Nothing of it may be used before the keeper has agreed to its Question, and
// nothing may be offered before its State is written.
type Outcome struct {
	State   State
	Offered *HandOut // nil if nothing is handed out
	Hidden  *Test    // nil with a test of one's own
	News    News
}

// Change returns what becomes of a contest with a new file or new settings. It reads and writes nothing, and leaves old
// as it is.
func Change(old State, w Wish) (Outcome, error) {
	o := Outcome{State: old}
	s := &o.State
	s.Tables, s.Dropped, s.Agreed, s.of060 = slices.Clone(old.Tables), slices.Clone(old.Dropped), slices.Clone(old.Agreed), ""
	s.HandsOut = w.Source != nil
	s.keepBack(w.Dropped)
	o.News = News{tests: len(old.Tests), EndsContest: w.NewContest && old.Tests != nil, EndsHandOut: old.HandsOut && !s.HandsOut}
	if w.Source == nil {
		s.learn(w.Learns)
		if t := w.Test; t != nil && t.pictures == nil {
			o.listTestAnswers(t.cells, t.answer, t.unused, t.asked.Has)
		}
		return o, nil
	}
	c := &change{Outcome: &o, Wish: w, answer: w.Source.whole.AnswerName, isOf060: old.of060 == w.Source.terms()}
	c.matching = s.takeTable(w.Source.cells)
	c.findRows(c.answer, w.Source.unused())
	c.table = c.merged()
	c.findPasts()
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
	c.listColumns()
	c.listAnswers()
	c.makeOffer()
	return o, nil
}

// keepBack adds to the dropped columns.
func (s *State) keepBack(columns []string) {
	for _, name := range columns {
		if name != "" && ml.FindName(s.Dropped, name) < 0 {
			s.Dropped = append(s.Dropped, name)
		}
	}
}

// learn notes that the keeper's model learns all rows of the table with these columns.
func (s *State) learn(columns []string) {
	for i, table := range s.Tables {
		if sharesNames(columns, table.Names) {
			s.Tables[i] = table.edited(func(r *row) { r.IsLearnt = r.IsLearnt || !r.IsAbsent })
		}
	}
}

// takeTable takes the earlier version of a table out of the state, and begins to match it. If there is none, that is
// an empty record.
func (s *State) takeTable(now *record) *matching {
	for i, old := range slices.Backward(s.Tables) {
		if m := newMatching(old, now); m.isRelated() {
			s.Tables = slices.Delete(s.Tables, i, i+1)
			return m
		}
	}
	return newMatching(&record{}, now)
}

// A change has the steps of Change for a table that is handed out.
type change struct {
	*Outcome
	Wish
	*matching
	answer  string // the name of its column
	isOf060 bool   // release 0.6.0 has offered just this

	table    *record  // the new one
	pasts    []past   // of each row of the file
	keptBack []reason // why each was, before this change
}

// A reason says why a row must not leave without a yes.
type reason int

const (
	noReason reason = iota
	wasHidden
	wasInTest
	mayBeEdited // it is unknown, and may be an edited row that was kept back
)

// findPasts finds out what members know of each row, and which rows were kept back.
func (c *change) findPasts() {
	s, rows := c.State, len(c.from)
	isKeptBack := func(r row) bool { return r.Side != handedOut && !s.hasLeft(r) }
	mayBeOut, mayBeKept := c.mayBe(c.answer, s.hasLeft, false), c.mayBe(c.answer, isKeptBack, true)
	inEarlierTest, isLent := c.inEarlierTests(), sharesNames(c.HasLent, c.now.Names)
	c.pasts, c.keptBack = slices.Repeat([]past{isNew}, rows), make([]reason, rows)
	for i, r := range c.table.Rows[:rows] {
		switch {
		case isKeptBack(r) && r.Side == hidden:
			c.pasts[i], c.keptBack[i] = wasKeptBack, wasHidden
		case isKeptBack(r) || c.from[i] < 0 && inEarlierTest[i]:
			c.pasts[i], c.keptBack[i] = wasKeptBack, wasInTest
		case mayBeKept[i]:
			c.keptBack[i] = mayBeEdited
		}
		if s.hasLeft(r) || mayBeOut[i] {
			c.pasts[i] = mayHaveLeft
		}
		c.table.Rows[i].IsLearnt = r.IsLearnt || isLent
	}
}

// inEarlierTests reports for each row whether a test file has had it.
func (c *change) inEarlierTests() []bool {
	found := make([]bool, len(c.from))
	for _, test := range c.State.Tests {
		if test.Cells == nil || !slices.Contains(c.from, -1) {
			continue
		}
		for i, inTest := range equalOrEditedRows(test.Cells, c.now, c.answer, c.Source.unused()) {
			found[i] = found[i] || inTest >= 0
		}
	}
	return found
}

// withholdTest hands out all rows but those that the keeper's own test has, too.
func (c *change) withholdTest() error {
	test, known := c.Source.test, 0
	for _, i := range equalRows(c.table, recordOf(test, test.counters()), c.answer) {
		if i >= 0 && c.State.hasLeft(c.table.Rows[i]) {
			known++
		}
	}
	if 10*known > len(test.rows) && !c.isOf060 {
		return fmt.Errorf("you have handed out %d of the %d rows of %s before, so members have their answers. Name a test with other rows", known, len(test.rows), c.Source.testPath)
	}
	c.table.endContest()
	for i, isInTest := range c.Source.inTest(c.pasts) {
		r := &c.table.Rows[i]
		r.Side = handedOut
		if isInTest {
			r.Side = withheld
		}
		if isInTest && c.State.hasLeft(*r) {
			c.News.KnownInTest++
		}
	}
	c.News.KnownInTest = max(c.News.KnownInTest, known)
	if c.table.indexes(row.isHandedOut) == nil {
		return fmt.Errorf("all rows of %s are in the test, so none is left to hand out. Leave out --test: then Caucus hides some", c.Source.path)
	}
	return nil
}

// hideRows goes on with the hidden rows, or begins a contest.
func (c *change) hideRows() error {
	hiddenRows := c.table.indexes(row.isHidden)
	// 0.6.0 chose the rows at each start, and wrote them down only when somebody took them.
	isUnwritten := c.isOf060 && (slices.Contains(c.from, -1) || len(hiddenRows) != len(c.table.Drawn))
	if c.NewContest || isUnwritten || len(hiddenRows) < LeastRows {
		return c.begin()
	}
	c.News.Deleted = max(0, len(c.old.indexes(row.isHidden))-len(hiddenRows))
	if !slices.Contains(c.from, -1) {
		return nil
	}
	units := c.units()
	hiddenUnits := count(pick(units, hiddenRows))
	for i, from := range c.from {
		if from < 0 && hiddenUnits[units[i]] > 0 {
			c.table.Rows[i].Side = withheld
		}
	}
	return nil
}

func (c *change) units() []int32 {
	return unitsOf(c.Source.whole, func() bool { return !c.isOf060 && c.Source.hasCopies() })
}

// begin draws the hidden rows of a new contest.
func (c *change) begin() error {
	units := c.units()
	var dates []float64
	if c.Dates != nil && (!c.isOf060 || c.NewContest) {
		dates = c.Dates()
	}
	rows := draw(c.Source.shared().without(c.answer).keys(), units, c.pasts, dates)
	if len(rows) < LeastRows {
		return fmt.Errorf("only %d of the %d rows can be hidden, and a test needs %d. Take a larger table, or name a test of your own: --test FILE", len(rows), len(units), LeastRows)
	}
	if c.table.Drawn != nil && !c.NewContest && !c.isOf060 {
		c.News.EndsContest, c.News.IsLost = true, true
	}
	c.table.endContest()
	for i := range units {
		c.table.Rows[i].Side = handedOut
	}
	for _, i := range rows {
		r := &c.table.Rows[i]
		r.Side, c.table.Drawn = hidden, append(c.table.Drawn, r.ID)
	}
	pasts := count(pick(c.pasts, rows))
	c.News.Drawn, c.News.Asked, c.News.Known, c.News.AreNewest = len(rows), pasts[wasKeptBack], pasts[mayHaveLeft], hasNewest(dates, rows)
	return nil
}

// checkAgreed refuses to hand out new or edited cells unless --hand-out was typed for them. Nodes that run would fetch
// them at once.
func (c *change) checkAgreed() error {
	s, source := &c.State, c.Source
	if slices.Contains(s.Agreed, source.terms()) {
		return nil
	}
	isEdited := len(c.common) < len(c.now.Names)
	stable := c.withoutRenumbered(c.common, c.answer)
	for i := range c.from {
		isEdited = isEdited || c.isEdited(i, stable)
	}
	switch {
	case c.HandOutTyped || !isEdited:
		s.Agreed = append(s.Agreed, source.terms())
		return nil
	case slices.Contains(s.Agreed, source.content):
		return errors.New("with a test of your own, members get your hidden rows, too. If you want that, add --hand-out")
	}
	return fmt.Errorf("%s has changed since you handed it out. To hand out the new one, add --hand-out. To keep it to yourself, add --hand-out=false", source.path)
}

// listRows counts the rows that were kept back, and would leave now.
func (c *change) listRows() {
	if c.isOf060 && !c.NewContest {
		return
	}
	leaving := count(pick(c.keptBack, c.table.indexes(row.isHandedOut)))
	c.News.HiddenRows, c.News.TestRows, c.News.UnsureRows = leaving[wasHidden], leaving[wasInTest], leaving[mayBeEdited]
	if c.News.HiddenRows+c.News.TestRows+c.News.UnsureRows > 0 {
		c.News.content = c.Source.content
	}
}

// listColumns names the columns that were kept back, and would leave now. They no longer count as dropped.
func (c *change) listColumns() {
	s, shared := &c.State, c.Source.shared().names
	s.keepBack(c.Source.whole.Dropped)
	isGone := false
	for j, name := range c.old.Names {
		isGone = isGone || ml.FindName(s.Dropped, name) >= 0 && (c.inNew[j] < 0 || ml.FindName(c.now.Names, name) < 0)
	}
	for _, name := range shared {
		if j := ml.FindName(s.Dropped, name); j >= 0 {
			c.News.Columns, s.Dropped = append(c.News.Columns, name), slices.Delete(s.Dropped, j, j+1)
		} else if isGone && ml.FindName(c.old.Names, name) < 0 {
			c.News.UnsureColumns = append(c.News.UnsureColumns, name)
		}
	}
}

// listAnswers names the columns that were predicted so far, and that the rows of the test would now come with.
func (c *change) listAnswers() {
	shared := c.Source.shared().names
	isShared := func(name string) bool { return ml.FindName(shared, name) >= 0 }
	staysBack := func(r row) bool { return r.isHidden() || r.isWithheld() }
	hidesTheSame := slices.Contains(pick(c.keptBack, c.table.indexes(staysBack)), wasHidden)
	var stillKept []string
	for _, name := range c.table.Targets {
		switch {
		case ml.ColumnKey(name) == ml.ColumnKey(c.answer):
		case !isShared(name):
			stillKept = append(stillKept, name)
		case hidesTheSame:
			c.News.Answers = append(c.News.Answers, name)
		}
	}
	c.table.Targets = append(stillKept, c.answer)
	switch test := c.Source.test; {
	case test != nil:
		c.listTestAnswers(recordOf(test, test.counters()), c.answer, c.Source.unused(), isShared)
	case c.News.Drawn > 0:
		c.listTestAnswers(c.now.pick(c.table.indexes(row.isHidden)), c.answer, c.Source.unused(), isShared)
	}
}

// listTestAnswers names the columns that have the answers of an earlier test file, if members would now get its rows
// with them. now has the rows of the new test, and isSent reports whether members get one of its columns.
func (o *Outcome) listTestAnswers(now *record, answer string, unused []string, isSent func(column string) bool) {
	o.State.Tests = slices.Clone(o.State.Tests)
	for i, kept := range o.State.Tests {
		if kept.Cells == nil || kept.AnswersLeft {
			continue
		}
		m := newMatching(kept.Cells, now)
		name := m.nameNow(kept.Answer)
		if name == "" || len(now.Rows) == 0 || ml.ColumnKey(name) == ml.ColumnKey(answer) || !isSent(name) {
			continue
		}
		m.findRows(answer, unused)
		if !m.surelyOverlap() && slices.Max(equalRows(kept.Cells, now, answer)) < 0 {
			continue
		}
		o.State.Tests[i].AnswersLeft = true
		if !slices.Contains(o.News.Answers, name) {
			o.News.Answers = append(o.News.Answers, name)
		}
	}
}

// makeOffer makes the table for members and the hidden test, and puts the new record into the state.
func (c *change) makeOffer() {
	s, whole, shared := &c.State, c.Source.whole, c.Source.shared()
	out, hiddenRows, withheldRows := c.table.indexes(row.isHandedOut), c.table.indexes(row.isHidden), c.table.indexes(row.isWithheld)
	t := &HandOut{Offer: Offer{Target: c.answer, As: asOf(whole.Numbers != nil)}, CSV: shared.pick(out).text(',')}
	t.Digest, t.Rows, t.Withheld, t.Columns = t.digest(), len(out), len(withheldRows), shared.names
	if t.Digest != s.Digest {
		s.Digest = t.Digest
		s.Offers++
	}
	t.number = s.Offers
	t.isLearnt = slices.ContainsFunc(pick(c.table.Rows, append(withheldRows, hiddenRows...)), func(r row) bool { return r.IsLearnt })
	s.Tables = append(s.Tables, c.table)
	for i, table := range s.Tables {
		s.Tables[i] = table.edited(func(r *row) {
			if isOffered := table == c.table && r.isHandedOut(); isOffered && r.Offer == 0 {
				r.Offer = t.number
			} else if !isOffered && !s.hasLeft(*r) {
				r.Offer = 0
			}
		})
	}
	c.Offered = t
	if c.Source.test != nil {
		return
	}
	c.Hidden = &Test{
		IsHidden: true, path: c.Source.path, file: shared.pick(hiddenRows).clone(), label: c.answer, drawn: c.table.Drawn,
		version: c.table.version(c.answer), lastVersion: c.old.version(c.answer),
	}
	for _, name := range c.old.Targets {
		if c.nameNow(name) == c.answer {
			c.Hidden.formerTarget = name
		}
	}
	for _, r := range pick(c.table.Rows, hiddenRows) {
		c.Hidden.ids = append(c.Hidden.ids, r.ID)
	}
	if whole.Units != nil {
		c.Hidden.units = pick(whole.Units, hiddenRows)
	}
	c.Hidden.noteLearnt(t)
	c.News.IsLearnt = t.isLearnt
}
