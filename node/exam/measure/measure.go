// Package measure says how often each member and the joint answer are right, on rows whose right
// answers are known, and whether the members are better together. It keeps counts and no rows,
// so its memory does not grow with the file.
package measure

import (
	"fmt"
	"slices"
	"strings"

	"caucus/node/api"
	"caucus/node/weigh/vote"
)

// A Measure counts right answers, with all votes and with those that prove something.
//
// In many tables some rows are equal by chance. So a member may know a few rows of a file that is
// new to it, and that is no reason to leave them out. But if it knows more than half, it was
// trained on this file. Then only rows count that no member knows: the others may know them too, in
// another form.
type Measure struct {
	all, fresh tally
	trained    []int  // rows that each member was trained on
	unknown    int    // rows whose right answer is no class
	example    string // one such answer
}

// New returns a Measure of members whose votes have labels from classes. count makes one answer of
// their ballots.
func New(members, classes []string, count func([]vote.Ballot) vote.Result) *Measure {
	return &Measure{
		all: newTally(members, classes, count), fresh: newTally(members, classes, count),
		trained: make([]int, len(members)),
	}
}

// Add counts one row: its right answer, and the vote of each member.
func (m *Measure) Add(answer string, votes []vote.Ballot) {
	right := slices.Index(m.all.Classes, answer)
	if right < 0 {
		m.unknown, m.example = m.unknown+1, answer
		right = len(m.all.Classes) // nobody votes for it
	}
	m.all.add(right, votes)
	fresh := true
	for i, v := range votes {
		if v.Trained {
			fresh = false
			m.trained[i]++
		}
	}
	if fresh {
		m.fresh.add(right, votes)
	}
}

// Evaluation returns the result for all rows so far.
func (m *Measure) Evaluation() api.Evaluation {
	t, note := m.all, "some rows are equal to rows of the training data, so the models may be worse than they look"
	if slices.Max(m.trained) > m.all.Rows/2 {
		t, note = m.fresh, "rows that a model was trained on don't count"
	}
	e := t.evaluation()
	e.Notes = t.rare()
	var trained []string
	for i, n := range m.trained {
		if e.Members[i].Trained = n; n > 0 {
			trained = append(trained, fmt.Sprintf("%s %d", e.Members[i].Name, n))
		}
	}
	if trained != nil {
		e.Notes = append(e.Notes, note+": "+strings.Join(trained, ", "))
	}
	if m.unknown > e.Rows/2 {
		e.Verdict = fmt.Sprintf("The models don't know most of these answers, such as %s: is this the right column?", m.example)
	} else if m.unknown > 0 {
		e.Notes = append(e.Notes, fmt.Sprintf("no model knows the right answer of %d rows, such as %s", m.unknown, m.example))
	}
	return e
}
