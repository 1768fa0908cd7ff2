package hiddentest

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api/shell"
	"caucus/node/question"
)

// News lists the consequences of changing the competition's table or test, which the test's owner must see or confirm.
type News struct {
	// Data that has been private so far, and that members would now receive.
	HiddenRows    int
	TestRows      int      // rows of an earlier test
	UnsureRows    int      // unrecognised rows, which may be edited versions of private rows
	Columns       []string // columns that --drop has kept private so far
	UnsureColumns []string // new columns, which may be dropped columns under another name
	Answers       []string // former target columns, which would now be sent with the test's rows

	// Set when the change starts a new competition.
	EndsContest  bool
	IsLost       bool // the old competition ends because too few of its test rows are left in the new file
	Drawn        int  // number of rows picked for the new hidden test
	Asked, Known int  // new test rows that members may have seen: Asked without the label, Known with it
	AreNewest    bool

	Deleted     int  // hidden rows that the file no longer has
	StillHidden int  // rows that stay back only because of Settings.KeepsHidden
	KnownInTest int  // rows of the test file that members already got as training data
	IsLearnt    bool // this node's own model may have been trained on rows of the hidden test
	EndsHandOut bool
	Edits       string // summary of what has changed in the training table and the hidden test; may be empty

	// Hashed into Question.Code, so that a confirmation is valid for only one change.
	tests   int    // number of tests so far, so that each new competition needs a different confirmation code
	content string // fingerprint of the file if private rows would be sent, so that editing the file voids a confirmation
}

// A Question is the error returned for a change that the test's owner must confirm first.
type Question struct {
	Text string
	Code string // the value for --yes that confirms exactly this question

	advice string // how to avoid the question; may be empty
}

func (q *Question) Error() string {
	return fmt.Sprintf("%s\nNothing has changed so far. %sTo agree, add --yes %s", q.Text, q.advice, q.Code)
}

// Question returns the warning that the test's owner must confirm before the change applies, or nil.
func (n News) Question() *Question {
	sentences := append(n.aboutNewContest(), n.aboutLeaving()...)
	if sentences == nil {
		return nil
	}
	text := strings.Join(sentences, " ")
	q := &Question{Text: text, Code: digest([]byte(fmt.Sprint(n.tests, n.content, text)))[:6]}
	if columns := slices.Concat(n.Columns, n.UnsureColumns, n.Answers); len(columns) > 0 {
		q.advice = fmt.Sprintf("To keep that here, add --drop %q. ", "+"+shell.Columns(columns))
	}
	return q
}

func (n News) aboutNewContest() (sentences []string) {
	add := func(format string, values ...any) { sentences = append(sentences, fmt.Sprintf(format, values...)) }
	if !n.EndsContest && n.Known == 0 {
		return nil
	}
	if n.IsLost {
		add("This file has fewer than %d of your hidden rows.", MinRows)
	}
	add("A new competition would begin. The current leaderboard is archived.")
	if n.Drawn == 0 {
		add("Members may have seen its test rows, without their labels.")
		return sentences
	}
	add("Its hidden test would have %s.", ml.CountRows(n.Drawn))
	if n.Known > 0 {
		add("Members may have %d of these with their labels: you have handed them out, or rows that Caucus cannot distinguish from them.", n.Known)
	}
	if n.Asked > 0 {
		add("Members may have seen %d of these in an earlier test, without their labels.", n.Asked)
	}
	if n.IsLearnt {
		add("Your own model may have been trained on them while handing out was off.")
	} else if n.Known+n.Asked == 0 {
		add("No member has received any of these.")
	}
	return sentences
}

func (n News) aboutLeaving() (sentences []string) {
	add := func(format string, values ...any) { sentences = append(sentences, fmt.Sprintf(format, values...)) }
	if n.HiddenRows > 0 {
		add("Members would get %s that you have hidden so far, with their labels.", ml.CountRows(n.HiddenRows))
	}
	if n.TestRows > 0 {
		add("Members would get %s withheld for an earlier test, with their labels.", ml.CountRows(n.TestRows))
	}
	if n.UnsureRows > 0 {
		add("Members would get %s that Caucus does not recognise, while some withheld rows are missing. "+
			"They may be new rows, or edited versions of the withheld ones.", ml.CountRows(n.UnsureRows))
	}
	if n.UnsureRows > 0 && n.Deleted > 0 {
		add("Scores would be recomputed without %d of the hidden rows. If this is a different table, start a new competition.", n.Deleted)
	}
	if n.Columns != nil {
		add("Members would get the %s, which you have dropped so far.", nameColumns(n.Columns))
	}
	if n.UnsureColumns != nil {
		add("Members would get the new %s, while a dropped column is missing. It may be that column under a new name.", nameColumns(n.UnsureColumns))
	}
	for _, name := range n.Answers {
		add("Members would get the test rows with the column %s, which has been your test's target so far.", name)
	}
	return sentences
}

// Notes returns the messages for the test's owner that need no confirmation.
func (n News) Notes() (notes []string) {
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
	return "columns " + question.ListNames(names)
}
