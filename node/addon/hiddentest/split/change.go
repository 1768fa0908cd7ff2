package split

import "slices"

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
	o.Impact = Impact{
		EndsContest: w.NewContest && old.Tests != nil,
		EndsHandOut: old.HandsOut && !s.HandsOut,
		tests:       len(old.Tests),
	}
	if w.Source == nil {
		s.MarkTrainedOn(w.Learns)
		if t := w.Test; t != nil && t.images == nil {
			o.listTestAnswers(t.cells, t.answer, t.unused, t.Inputs.Has)
		}
		return o, nil
	}
	s.File = w.Source.absPath
	s.Sheet = w.Source.sheetName
	c := &change{
		Outcome:       &o,
		Settings:      w,
		answer:        w.Source.whole.AnswerName,
		isProvisional: old.Provisional == w.Source.Terms(),
	}
	c.matchRows()
	c.findExposures()
	if err := c.chooseSides(); err != nil {
		return Outcome{}, err
	}
	if err := c.checkAgreed(); err != nil {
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

// matchRows finds the saved version of the file, pairs their rows, and merges the two into c.table.
func (c *change) matchRows() {
	known := slices.Clone(c.State.Tables)
	c.matching = c.State.takeTable(c.Source.cells)
	c.isOtherTable = len(known) > 0 && c.old != known[len(known)-1]
	c.FindRows(c.answer, c.Source.unused())
	c.table = c.merged()
}

// hasNewRows reports whether the file has a row that matches no saved one.
func (c *change) hasNewRows() bool { return slices.Contains(c.From, -1) }
