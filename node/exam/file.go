package exam

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/exam/heldout"
	"caucus/node/exam/measure"
	"caucus/node/round"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh/vote"
)

// A fileExam adds up the parts of one file.
type fileExam struct {
	*Examiner
	view     *team.View
	options  round.Options
	counting counting
	finder   *heldout.Finder
	board    *measure.Board

	shares   []float64 // of each voter in the answers, added up
	answered int       // rows with a right answer
	notes    []string  // about the first part
	missing  string    // who has not voted on some part
}

// Evaluate asks all members about a file, and compares their votes with its right answers.
func (e *Examiner) Evaluate(ctx context.Context, v *team.View, q api.TestTable, o round.Options) (*api.Evaluation, error) {
	table, err := rows.OpenTest(v.Form.Card.Card, q)
	if err != nil {
		return nil, err
	}
	o.WaitAll, o.Exam = true, true
	f := &fileExam{Examiner: e, view: v, options: o, finder: &heldout.Finder{}, shares: make([]float64, len(v.Voters))}
	if v.Form == v.Self.Profile { // a packed team has no own table
		f.finder = e.heldOut.NewFinder()
	}
	f.counting = counting{cmp.Or(o.Method, api.Auto), cmp.Or(o.For, v.For), v.Formula()}
	f.board = f.counting.newBoard(v)
	for part, err := table.Next(); err != io.EOF; part, err = table.Next() {
		if err != nil {
			return nil, err
		}
		f.add(ctx, part)
	}
	if f.answered == 0 {
		return nil, errors.New("the table has no row with a right answer")
	}
	return f.evaluation(table.Notes), nil
}

// add asks about one part of the file.
func (f *fileExam) add(ctx context.Context, part *rows.Part) {
	v, r := f.view, round.Ask(ctx, f.view, part.Rows, f.options)
	if f.answered == 0 {
		f.notes = r.Notes()
	}
	f.missing = cmp.Or(f.missing, r.Missing())
	votes := make([][]vote.Ballot, part.Len())
	for k := range votes {
		votes[k] = r.Votes(k)
	}
	f.holdOut(ctx, v, part.Rows, f.finder.Find(v.Knows().For(0, part.Rows), part.Right), votes)
	for k, isLeftOut := range leftOut(votes) {
		right := part.Right[k]
		if right == "" {
			continue
		}
		if f.answered++; isLeftOut {
			continue
		}
		if l := ml.MatchLabel(v.Labels, right); l >= 0 { // perhaps only a teammate has it
			right = v.Labels[l]
		}
		for j, b := range votes[k] {
			votes[k][j] = r.Weighed(k, j, b)
		}
		f.counting.addShares(f.shares, votes[k])
		f.board.Add(right, votes[k])
	}
}

func (f *fileExam) evaluation(notes []string) *api.Evaluation {
	e := f.board.Evaluation()
	switch all := countRows(f.answered, ""); {
	case e.Joint.Counted == f.answered:
		e.About = fmt.Sprintf("Measured on the %s of your file.", all)
	case e.Joint.Counted > 0:
		e.About = fmt.Sprintf("Measured on %s of the %s of your file.", ml.Thousands(fmt.Sprint(e.Joint.Counted)), all)
	}
	e.Notes = slices.Concat(e.Notes, notes, f.notes)
	if f.missing != "" {
		e.Notes = append(e.Notes, "not everybody voted on all rows: "+f.missing)
	}
	byCopy := func(m *team.Member) bool { return m.Lent != nil && (!m.Online || f.options.Here) }
	isSent := func(m *team.Member) bool { return m.CanVote() && m.Online && !f.options.Here }
	if v := f.view; v.Form == v.Self.Profile && slices.ContainsFunc(v.Voters[1:], isSent) {
		e.Notes = append(e.Notes, "the rows went to the members, without their answers")
	}
	return finish(e, f.view, f.counting, rounded(f.shares), byCopy)
}
