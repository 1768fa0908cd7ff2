package hiddentest

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/node/question"
)

// News is what the keeper must read about a change.
type News struct {
	// What was kept back, and would leave for the first time.
	HiddenRows    int
	TestRows      int      // of an earlier test
	UnsureRows    int      // they may be edited rows that were kept back
	Columns       []string // that were dropped
	UnsureColumns []string // they may be dropped ones with another name
	Answers       []string // the columns that were predicted so far, and that the rows of the test would now come with

	// About a contest that begins.
	EndsContest  bool
	IsLost       bool // it ends since the file has too few of its hidden rows
	Drawn        int  // hidden rows
	Asked, Known int  // of these: members may have got so many without their answers, and so many with them
	AreNewest    bool

	Deleted     int  // hidden rows
	KnownInTest int  // rows of a test of one's own that were handed out
	IsLearnt    bool // the keeper's model may have learnt hidden rows
	EndsHandOut bool

	// These count for the code of the question.
	tests   int    // so far. So the yes to one new contest does not begin the next
	content string // of the file, if rows would leave. So the yes to some rows is none to as many others
}

// A Question is an error: the change waits for the keeper's yes.
type Question struct {
	Text string
	Code string // stands for just this question

	columns []string // that would leave
}

func (q *Question) Error() string {
	advice := ""
	if len(q.columns) > 0 {
		advice = fmt.Sprintf("To keep that here, add --drop %q. ", "+"+strings.Join(q.columns, ","))
	}
	return fmt.Sprintf("%s\nNothing has changed so far. %sTo agree, add --yes %s", q.Text, advice, q.Code)
}

// Question returns what the keeper must agree to, or nil.
func (n News) Question() *Question {
	sentences := append(n.aboutNewContest(), n.aboutLeaving()...)
	if sentences == nil {
		return nil
	}
	text := strings.Join(sentences, " ")
	return &Question{Text: text, Code: digest([]byte(fmt.Sprint(n.tests, n.content, text)))[:6], columns: slices.Concat(n.Columns, n.UnsureColumns, n.Answers)}
}

func (n News) aboutNewContest() (sentences []string) {
	add := func(format string, values ...any) { sentences = append(sentences, fmt.Sprintf(format, values...)) }
	if !n.EndsContest && n.Known == 0 {
		return nil
	}
	if n.IsLost {
		add("Caucus finds fewer than %d of your hidden rows in this file.", LeastRows)
	}
	add("A new contest would begin. The marks so far are kept.")
	if n.Drawn == 0 {
		add("Members may have seen the rows of its test, without their answers.")
		return sentences
	}
	add("It would hide %s.", countRows(n.Drawn))
	if n.Known > 0 {
		add("Members may have %d of these with their answers: you have handed them out, or rows that Caucus cannot tell from them.", n.Known)
	}
	if n.Asked > 0 {
		add("Members may have seen %d of these in an earlier test, without their answers.", n.Asked)
	}
	if n.IsLearnt {
		add("Your own model may have learnt them while handing out was off.")
	} else if n.Known+n.Asked == 0 {
		add("No member has got any of these.")
	}
	return sentences
}

func (n News) aboutLeaving() (sentences []string) {
	add := func(format string, values ...any) { sentences = append(sentences, fmt.Sprintf(format, values...)) }
	if n.HiddenRows > 0 {
		add("Members would get %s that you have hidden so far, with the answers.", countRows(n.HiddenRows))
	}
	if n.TestRows > 0 {
		add("Members would get %s that you have kept back for an earlier test, with the answers.", countRows(n.TestRows))
	}
	if n.UnsureRows > 0 {
		add("Members would get %s that Caucus does not know, while rows that you have kept back are missing. "+
			"It cannot tell whether you have added rows, or edited those.", countRows(n.UnsureRows))
	}
	if n.UnsureRows > 0 && n.Deleted > 0 {
		add("The board would be marked again without %d of the hidden rows. If this is another table, begin a new contest.", n.Deleted)
	}
	if n.Columns != nil {
		add("Members would get the %s, which you have dropped so far.", nameColumns(n.Columns))
	}
	if n.UnsureColumns != nil {
		add("Members would get the new %s, while a column that you have dropped is missing. Caucus cannot tell whether you have renamed it.", nameColumns(n.UnsureColumns))
	}
	for _, name := range n.Answers {
		add("Members would get the rows of the test with the column %s, which has the answers of your test so far.", name)
	}
	return sentences
}

// Notes returns what is worth knowing, and needs no yes.
func (n News) Notes() (notes []string) {
	if n.EndsHandOut {
		notes = append(notes, `your node no longer hands out, so no row is hidden from your own model. The marks are kept. With --hand-out the same test goes on, and its board tells of this pause`)
	}
	if n.AreNewest {
		notes = append(notes, "the newest rows are hidden, since later dates are harder to predict")
	}
	if n.Deleted > 0 {
		notes = append(notes, fmt.Sprintf("the file lacks %d of the hidden rows, so the board goes on without them", n.Deleted))
	}
	if n.KnownInTest > 0 {
		notes = append(notes, knownNote(n.KnownInTest))
	}
	return notes
}

func knownNote(rows int) string {
	return fmt.Sprintf("your test has %s like those that you have handed out before, so members may have their answers", countRows(rows))
}

func countRows(n int) string {
	if n == 1 {
		return "1 row"
	}
	return ml.Thousands(strconv.Itoa(n)) + " rows"
}

func nameColumns(names []string) string {
	if len(names) == 1 {
		return "column " + names[0]
	}
	return "columns " + question.ListNames(names)
}
