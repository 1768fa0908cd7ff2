package exam

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"

	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

const mostRows = 3000 // of a table: more would tell no more

// onTable returns the exam on rows of the own table, as they are. A vote that is only a stand-in for that of its member
// is marked as Trained: it can take part in an answer, but says nothing about the member.
func (e *Examiner) onTable(ctx context.Context, v *team.View) (weigh.Exam, error) {
	if e.Table == nil || !v.Self.HasFolds() && !needsTable(v) {
		return nil, nil
	}
	var standIn fit.Unseen
	inTable := e.heldOut.Rows()
	if !v.Self.HasFolds() {
		var err error
		if standIn, err = e.refitted(ctx, v, e.mustBlur(v)); err != nil {
			return nil, err
		}
		inTable = standIn.Rows
	}
	inTable = inTable[:min(len(inTable), mostRows)]
	p := questionSet{name: "table", by: onlyCopy(v), Rows: e.tableRows(v, inTable)}
	for _, row := range inTable {
		p.keys = append(p.keys, strconv.Itoa(row))
	}
	votes := e.votes.ask(ctx, v, p)
	e.votes.fail(e.holdOut(ctx, v, p.Rows, inTable, votes))
	for k := range votes {
		own, err := votes[k][0], error(nil)
		if !v.Self.HasFolds() {
			if own, err = e.refittedVote(v, standIn.Answers[k]); err != nil {
				return nil, err
			}
		}
		standInForSameRows(v, votes[k], own)
	}
	return e.newExam(v, p.Rows, inTable, votes), nil
}

// awaitsOwnFolds reports whether answers should wait for folds that this node is fitting. For those of a notebook, which
// may take a minute, auto stands in.
func awaitsOwnFolds(v *team.View) bool {
	_, ours := v.Self.Model.(*fit.Model)
	return ours && v.Self.Folds == team.FoldsSoon && needsTable(v)
}

// needsTable reports whether answers depend on an exam on the table: for the interval of a number, or for teammates.
func needsTable(v *team.View) bool {
	canAnswer := func(m *team.Member) bool {
		return m.CanVote() && (!hasOwnRows(v, m) || m.HasFolds() && v.Self.Folds != team.FoldsSoon)
	}
	return v.Self.Number != nil || slices.ContainsFunc(v.Voters[1:], canAnswer)
}

// holdOut puts in held-out votes for the rows that are in the own table, of all members who have that table. Of the
// other votes on such a row, it marks those as Trained whose members may know it by heart. inTable has -1 for the other
// rows. It reports whether somebody has not answered.
func (e *Examiner) holdOut(ctx context.Context, v *team.View, asked rows.Rows, inTable []int, votes [][]vote.Ballot) bool {
	found := rows.Rows{Names: asked.Names}
	var places, ownRows []int
	for k, row := range inTable {
		if row >= 0 {
			places, ownRows, found.Values = append(places, k), append(ownRows, row), append(found.Values, asked.Values[k])
		}
	}
	var failed atomic.Bool
	var asking sync.WaitGroup
	for j, m := range v.Voters {
		if ownRows == nil || !m.CanVote() {
			continue
		}
		asking.Go(func() {
			ballots, err := e.askByPlace(ctx, v, j, found, ownRows)
			if err != nil && m.Online {
				failed.Store(true)
			}
			for i, k := range places {
				b := &votes[k][j]
				if ballots != nil {
					*b = ballots[i]
				}
				b.Trained = b.Trained || !b.HeldOut && (!m.HasFolds() || hasOwnRows(v, m))
			}
		})
	}
	asking.Wait()
	return failed.Load()
}

// askByPlace returns the held-out votes of a voter on rows of the own table, or nil if it does not share that table.
func (e *Examiner) askByPlace(ctx context.Context, v *team.View, voter int, asked rows.Rows, inTable []int) ([]vote.Ballot, error) {
	m := v.Voters[voter]
	if !sharesTable(v, m) {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	predictions, err := e.heldOut.Of(ctx, m, inTable)
	if err != nil {
		return nil, err
	}
	return m.Ballots(v.Knows().For(voter, asked), predictions)
}

// sharesTable reports whether a member has held-out votes for the own table. This node may be that member.
func sharesTable(v *team.View, m *team.Member) bool {
	return m.HasFolds() && (m.ID == v.Self.ID || m.SameDigest(v.Self.Profile))
}

// hasOwnRows reports whether a member is this node, or has learnt from the same rows. Its file may have more columns.
func hasOwnRows(v *team.View, m *team.Member) bool {
	return m.ID == v.Self.ID || m.Table != 0 && m.Table == v.Self.Table
}

// standInForSameRows gives the own vote to who has the same rows and no vote: on new rows, it is like the own model.
func standInForSameRows(v *team.View, votes []vote.Ballot, own vote.Ballot) {
	own.Trained, own.HeldOut = true, false
	for j, m := range v.Voters {
		if m.CanVote() && hasOwnRows(v, m) && votes[j].Abstain != "" {
			votes[j], votes[j].Pool = own, m.Pool
		}
	}
}

func onlyCopy(v *team.View) func(*team.Member) []*team.Member {
	return func(m *team.Member) []*team.Member {
		if m.Lent == nil || hasOwnRows(v, m) {
			return nil
		}
		return []*team.Member{m.By(m.Lent)}
	}
}

// newExam makes an exam of the votes on rows of the table. Each is weighed as if it were not in its group.
func (e *Examiner) newExam(v *team.View, asked rows.Rows, inTable []int, votes [][]vote.Ballot) (exam weigh.Exam) {
	for k, place := range v.Knows().Places(asked, e.groupsOf(inTable)) {
		row, ok := newRow(v, e.Table.Answer(inTable[k]), votes[k], place)
		if ok && votes[k][0].Abstain == "" {
			row.Index, row.Group = inTable[k], e.groupOf(inTable[k])
			exam = append(exam, row)
		}
	}
	return exam
}

func (e *Examiner) groupsOf(inTable []int) []int {
	groups := make([]int, len(inTable))
	for k, row := range inTable {
		groups[k] = e.groups.Of(row)
	}
	return groups
}

// groupOf returns the group of a row of the table, or the nearest one.
func (e *Examiner) groupOf(row int) int {
	if group := e.groups.Of(row); group >= 0 || e.groups == nil {
		return group
	}
	return e.groups.Nearest(e.groups.ColumnsOf(e.first), e.Table.Row(row))
}

// refitted returns what models like the own one say about rows that they have not learnt from, and if asked, about the
// means of their groups. For a model that was fitted elsewhere, auto stands in. That takes long, so it is kept.
func (e *Examiner) refitted(ctx context.Context, v *team.View, blurred bool) (fit.Unseen, error) {
	if e.refit.Rows != nil && (!blurred || e.refit.Blurred != nil) {
		return e.refit, nil
	}
	var blur func(int) ml.Row
	if blurred {
		blur = func(row int) ml.Row { return e.groups.MeanRow(e.groups.ColumnsOf(e.first), e.groupOf(row)) }
	}
	all, err := fit.UnseenAnswers(ctx, e.Table, v.Self.Model, blur)
	step := 1 + (len(all.Rows)-1)/mostRows
	e.refit = fit.Unseen{Rows: every(step, all.Rows), Answers: every(step, all.Answers), Blurred: every(step, all.Blurred)}
	return e.refit, err
}

// every returns the first of some values, and then one after each step.
func every[T any](step int, values []T) (some []T) {
	for i := 0; i < len(values); i += step {
		some = append(some, values[i])
	}
	return some
}

// refittedVote makes a vote of an answer of refitted, which has the labels of the table.
func (e *Examiner) refittedVote(v *team.View, p ml.Prediction) (own vote.Ballot, err error) {
	if v.Self.Number != nil {
		own, err = vote.NewNumber(p.Number, v.Self.Number.Most)
	} else {
		places := make([]int, len(e.Table.Labels))
		for l, label := range e.Table.Labels {
			if places[l] = ml.MatchLabel(v.Labels, v.Self.Label(label)); places[l] < 0 {
				return own, fmt.Errorf("your table has the label %.40q, and no model has it", label)
			}
		}
		own, err = vote.New(p.Label, p.Probabilities, 0, places, len(v.Labels))
	}
	own.Unseen, own.Table = v.Self.Unseen, v.Self.Table
	return own, err
}

func (e *Examiner) tableRows(v *team.View, inTable []int) rows.Rows {
	row := func(k int) ml.Row { return e.Table.Row(inTable[k]) }
	return e.asQuestions(v, e.Table.Columns, e.Table.Constant, len(inTable), row)
}

// asQuestions returns n rows as people would ask them: with the columns that are the same in all, and with the names
// that the own model has now.
func (e *Examiner) asQuestions(v *team.View, columns, same []ml.Column, n int, row func(int) ml.Row) rows.Rows {
	names := ml.Names(slices.Concat(columns, same))
	for j, name := range names {
		if !v.Self.Names.Has(name) && len(e.first.Columns) == len(v.Self.Columns) && e.first.Find(name) >= 0 {
			names[j] = v.Self.Columns[e.first.Find(name)].Name
		}
	}
	var rest ml.Row
	for _, c := range same {
		rest = append(rest, ml.Parse(c.Example()))
	}
	asked := rows.Rows{Names: rows.NewNames(names)}
	for i := range n {
		asked.Values = append(asked.Values, slices.Concat(row(i), rest))
	}
	return asked
}
