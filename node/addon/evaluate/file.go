package evaluate

import (
	"cmp"
	"context"
	"errors"
	"io"
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/addon/evaluate/finding"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/addon/evaluate/judge"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

// judgedAtOnce is how many rows of a file are held in memory: enough to tell who is too good.
const judgedAtOnce = 5000

// Evaluate asks all members about a file, and compares their votes with its right answers.
func (e *Examiner) Evaluate(ctx context.Context, v *team.View, q api.TestTable, o consensus.Options) (*api.Evaluation, error) {
	table, err := question.OpenTest(v.Form.Card.Card, q)
	if err != nil {
		return nil, err
	}
	o.WaitAll, o.Exam = true, true
	board, finder, isOwn := e.resultFor(v).NewBoard(o.Method, o.For), &heldout.Finder{}, v.Form == v.Self.Profile
	if isOwn { // a packed team has no own table
		finder = e.heldOut.NewFinder()
	}
	var waiting []judge.Row
	var answered int // rows with a right answer
	var notes []string
	var missing string // who has not voted on some part
	for part, err := table.Next(); err != io.EOF; part, err = table.Next() {
		if err != nil {
			return nil, err
		}
		r, votes := consensus.Ask(ctx, v, part.Rows, o), make([][]vote.Ballot, part.Len())
		for k := range votes {
			votes[k] = r.Votes(k)
		}
		if missing = cmp.Or(missing, r.Missing()); answered == 0 {
			notes = r.Notes()
		}
		if len(waiting) >= judgedAtOnce {
			e.addFile(ctx, board, waiting)
			waiting = nil
		}
		more := e.sentRows(&board.Evidence, finder, part.Rows, part.Right, votes)
		more = slices.DeleteFunc(more, func(row judge.Row) bool { return row.Answer == "" })
		waiting, answered = append(waiting, more...), answered+len(more)
	}
	if answered == 0 {
		return nil, errors.New("the table has no row with a right answer")
	}
	e.addFile(ctx, board, waiting)
	var found []api.ExamFinding
	if missing != "" {
		found = append(found, finding.MissingVotes.With("who", missing))
	}
	if isOwn && !o.Here && slices.ContainsFunc(v.Voters[1:], func(m *team.Member) bool { return m.CanVote() && m.Online }) {
		found = append(found, finding.RowsSent.With())
	}
	evaluation := board.OfFile(answered, o.Here, found...)
	evaluation.Notes = slices.Insert(evaluation.Notes, len(evaluation.Notes)-len(found), slices.Concat(table.Notes, notes)...)
	return evaluation, nil
}

// resultFor returns the last result if it is about the same models, and else one with no evidence. It has the weights
// that questions have now.
func (e *Examiner) resultFor(v *team.View) *judge.Result {
	r := *e.last.Load()
	isSame := func(a, b *team.Member) bool { return a.ID == b.ID }
	if r.View.Models != v.Models || !slices.EqualFunc(r.View.Voters, v.Voters, isSame) || !slices.Equal(r.View.Labels, v.Labels) {
		r = *judge.Judge(judge.Evidence{View: v})
	}
	if e.Table != nil && v.Form == v.Self.Profile {
		r.TableRows = e.Table.Len()
	}
	r.View, r.Trust, r.Own = v, v.Trust, v.Own
	return &r
}

// addFile counts rows of a file. If they settle something about a member, the team is examined again.
func (e *Examiner) addFile(ctx context.Context, board *judge.Board, rows []judge.Row) {
	if board.NeedsBaseline(rows) {
		board.Baseline, _ = e.baseline(ctx, board.View) // without it, the own model alone says what to expect
	}
	settled := board.AddFile(rows)
	e.change(func(kept *results) {
		tests := map[identity.ID]judge.Test{}
		maps.Copy(tests, kept.Tests)
		if maps.Copy(tests, settled); !maps.Equal(tests, kept.Tests) {
			kept.Tests = tests
			e.team.Update(func(f *team.Facts) { f.Labelled++ })
		}
	})
}
