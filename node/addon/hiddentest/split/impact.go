package split

import (
	"fmt"
	"slices"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/node/api/shell"
)

// An Impact lists the consequences of changing the competition's table or test, which the test's owner must see or confirm.
type Impact struct {
	// Data that has been private so far, and that members would now receive.
	HiddenRows    int
	TestRows      int      // rows of an earlier test
	UnsureRows    int      // unrecognised rows, which may be edited versions of private rows
	Columns       []string // columns that --drop has kept private so far
	UnsureColumns []string // new columns, which may be dropped columns under another name
	Answers       []string // former target columns, which would now be sent with the test's rows

	OtherRows []OtherRows

	// Set when the change starts a new competition.
	EndsContest  bool
	IsLost       bool // the old competition ends because too few of its test rows are left in the new file
	Drawn        int  // number of rows picked for the new hidden test
	Asked, Known int  // new test rows that members may have seen: Asked without the label, Known with it
	AreNewest    bool
	Resumes      bool // the drawn rows are those of an earlier test, whose leaderboard therefore continues

	Deleted         int  // hidden rows that the file no longer has
	StillHidden     int  // rows that stay back only because of Settings.KeepsHidden
	KnownInTest     int  // rows of the test file that members already got as training data
	IsTrainedOnTest bool // this node's own model may have been trained on rows of the hidden test
	EndsHandOut     bool
	Edits           string // summary of what has changed in the training table and the hidden test; may be empty

	// Hashed into Confirmation.Code, so that a confirmation is valid for only one change.
	tests   int    // number of tests so far, so that each new competition needs a different confirmation code
	content string // fingerprint of the file if private rows would be sent, so that editing the file voids a confirmation
	table   string // the same fingerprint if the owner has released another table's column of the same name
}

// A ConfirmationError is the error returned for a change that the test's owner must confirm first.
type ConfirmationError struct {
	Text string
	Code string // the value for --yes that confirms exactly this question

	advice string // how to avoid the question; may be empty
}

func (q *ConfirmationError) Error() string {
	return fmt.Sprintf("%s\nNothing has changed so far. %sTo agree, add --yes %s", q.Text, q.advice, q.Code)
}

// Confirmation returns the warning that the test's owner must confirm before the change applies, or nil.
func (n Impact) Confirmation() *ConfirmationError {
	w := n.warning()
	if w.shown == nil {
		return nil
	}
	q := &ConfirmationError{Text: strings.Join(w.shown, " "), Code: n.code()}
	if columns := slices.Concat(n.Columns, n.UnsureColumns, n.Answers); len(columns) > 0 {
		q.advice = fmt.Sprintf("To keep that here, add --drop %q. ", "+"+shell.Columns(columns))
	}
	if n.OtherRows != nil {
		q.advice += fmt.Sprintf("To continue that test, stop its node, and start with --node %s. ", shell.Quote(n.OtherRows[0].Node))
	}
	return q
}

func (n Impact) warning() (w warning) {
	n.warnOfNewContest(&w)
	n.warnOfLeaving(&w)
	return w
}

func (n Impact) code() string {
	hashed := fmt.Sprint(n.tests, n.content, n.table, strings.Join(n.warning().hashed, " "))
	return Digest([]byte(hashed))[:6]
}

func (n Impact) asksForNewContest() bool { return n.EndsContest || n.Known > 0 }

func (n Impact) warnOfNewContest(w *warning) {
	if !n.asksForNewContest() {
		return
	}
	if n.IsLost {
		w.add(fewHiddenRows, MinRows)
	}
	if n.Resumes {
		w.add(earlierCompetition)
	} else {
		w.add(newCompetition)
	}
	if n.Drawn == 0 {
		w.add(mayHaveSeenTest)
		return
	}
	w.add(newTestSize, ml.CountRows(n.Drawn))
	if n.Known > 0 {
		w.add(mayHaveLabels, n.Known)
	}
	if n.Asked > 0 {
		w.add(mayHaveSeenRows, n.Asked)
	}
	if n.IsTrainedOnTest {
		w.add(ownModelTrained)
	} else if n.Known+n.Asked == 0 {
		w.add(nobodyHasRows)
	}
}

func (n Impact) warnOfLeaving(w *warning) {
	if n.HiddenRows > 0 {
		w.add(hiddenRowsLeave, ml.CountRows(n.HiddenRows))
	}
	for _, other := range n.OtherRows {
		w.add(otherTestLeaves, ml.CountRows(other.Rows), other.Node)
	}
	if n.TestRows > 0 {
		w.add(earlierTestLeaves, ml.CountRows(n.TestRows))
	}
	if n.UnsureRows > 0 {
		w.add(unknownRowsLeave, ml.CountRows(n.UnsureRows))
	}
	if n.UnsureRows > 0 && n.Deleted > 0 {
		w.add(rescoredWithout, n.Deleted)
	}
	if len(n.Columns) > 0 {
		w.add(droppedColumnLeaves, nameColumns(n.Columns))
	}
	if n.UnsureColumns != nil {
		w.add(unknownColumnLeaves, nameColumns(n.UnsureColumns))
	}
	for _, name := range n.Answers {
		w.add(targetLeaves, name)
	}
}

// Notes returns the messages for the test's owner that need no confirmation.
func (n Impact) Notes() (notes []string) {
	if n.EndsHandOut {
		notes = append(notes, "your node no longer hands out its table, so your model is trained on all rows. The scores are kept. "+
			"If you hand it out again (--hand-out), the same test resumes, and its leaderboard mentions the pause")
	}
	if n.AreNewest {
		notes = append(notes, "the hidden test has the newest rows (a time-based split), since later dates are harder to predict")
	}
	if n.Edits != "" {
		notes = append(notes, "the table has changed. "+n.Edits)
	}
	if n.KnownInTest > 0 {
		notes = append(notes, knownNote(n.KnownInTest))
	}
	return notes
}

func knownNote(rows int) string {
	return fmt.Sprintf("your test set has %s matching rows that you have handed out, so members may have their labels", ml.CountRows(rows))
}

func nameColumns(names []string) string {
	if len(names) == 1 {
		return "column " + names[0]
	}
	return "columns " + phrase.Names(names)
}
