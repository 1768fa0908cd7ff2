package evaluate

import (
	"context"
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/addon/evaluate/collect"
	"caucus/node/addon/evaluate/judge"
	"caucus/node/api"
	"caucus/node/question"
	"caucus/node/team"
	"caucus/node/vote"
)

const mostRows = 3000 // of a table: more would tell no more

// onTable asks about rows of the own table: the members who have it, too, and the copies of those who have another one.
func (e *Examiner) onTable(ctx context.Context, v *team.View) ([]judge.Row, error) {
	var inTable []int
	switch {
	case v.Self.HasFolds():
		inTable = e.heldOut.Rows()
	case !needsTable(v):
		return nil, nil
	default:
		baseline, err := e.outOfFold(ctx, e.standIn(v))
		if err != nil {
			return nil, err
		}
		inTable = e.heldOut.ByPlace(baseline.Rows)
	}
	inTable = inTable[:min(len(inTable), mostRows)]
	q := collect.Questions{Name: "table", Rows: e.tableRows(v, inTable)}
	for _, row := range inTable {
		q.Keys = append(q.Keys, e.heldOut.Key(row))
	}
	q.HeldOut = func(ctx context.Context, m *team.Member) ([]ml.Prediction, error) {
		return e.heldOut.Of(ctx, m, inTable)
	}
	q.Answerers = func(m *team.Member) []*team.Member {
		if judge.AskByPlace(m) {
			return []*team.Member{m.By(nil)}
		} else if m.Lent != nil && judge.OnTable(m) == vote.OtherRows {
			return []*team.Member{m.By(m.Lent)}
		}
		return nil
	}
	votes := e.votes.Ask(ctx, v, q)
	for j, m := range v.Voters {
		for k := 0; k < len(votes) && m.CanVote(); k++ {
			votes[k][j].Origin = judge.OriginOf(m, votes[k][j].Origin, true)
		}
	}
	return e.ownRows(v, q.Rows, inTable, votes), nil
}

// needsTable reports whether answers depend on an exam on the table, although the own model has no held-out votes: for
// the interval of a number, or for teammates.
func needsTable(v *team.View) bool {
	isExamined := func(m *team.Member) bool { return m.CanVote() && (m.Match < team.SameOrder || !v.Self.IsFitting()) }
	return v.Self.Number != nil || slices.ContainsFunc(v.Voters[1:], isExamined)
}

// onMeans has all voters answer the mean of its group in place of each row of the own table, if some can only be asked
// so. A language model is not: it costs money.
func (e *Examiner) onMeans(ctx context.Context, v *team.View, needs map[*team.Member]bool) ([]judge.Row, error) {
	answerers := func(m *team.Member) []*team.Member {
		switch {
		case m.Lent != nil && (needs[m] || judge.OnTable(m) == vote.OtherRows):
			return []*team.Member{m.By(m.Lent)}
		case needs[m] && m.MaxRows == 0 && !m.TakesFile() && !(v.Self.MembersOnly && v.IsShutOut(m)):
			return []*team.Member{m}
		}
		return nil
	}
	if e.groups == nil || !slices.ContainsFunc(v.Voters, func(m *team.Member) bool { return needs[m] && answerers(m) != nil }) {
		return nil, nil
	}
	model, _ := v.Self.Model.(*train.Model)
	unseen, err := e.outOfFold(ctx, model)
	if err != nil {
		return nil, err
	}
	q := collect.Questions{Name: "means", Answerers: answerers}
	q.Rows = e.asQuestions(v, e.groups.ColumnsOf(e.first), e.groups.Same, len(e.groups.Rows), e.meanOf)
	for _, mean := range q.Values {
		q.Keys = append(q.Keys, collect.Hash(mean))
	}
	byGroup, at := e.votes.Ask(team.WithAbout(ctx, api.SentMadeUp), v, q), map[int]int{}
	for k, row := range unseen.Rows {
		at[row] = k
	}
	inTable := e.heldOut.ByPlace(unseen.Rows)[:min(len(unseen.Rows), mostRows)]
	votes := make([][]vote.Ballot, len(inTable))
	for k, row := range inTable {
		votes[k] = slices.Clone(byGroup[e.groupOf(row)])
		if votes[k][0], err = e.ownBallot(v, unseen.Blurred[at[row]]); err != nil {
			return nil, err
		}
		for j := range votes[k] {
			votes[k][j].Origin = vote.GroupMean
		}
	}
	means := e.ownRows(v, e.tableRows(v, inTable), inTable, votes)
	for k, row := range means {
		means[k].Blur = unseen.Blurred[at[row.TableRow]].Number - unseen.Answers[at[row.TableRow]].Number
	}
	return means, nil
}

func (e *Examiner) meanOf(group int) ml.Row {
	return e.groups.MeanRow(e.groups.ColumnsOf(e.first), group)
}

// groupOf returns the group of a row of the table, or the nearest one.
func (e *Examiner) groupOf(row int) int {
	if group := e.groups.Of(row); group >= 0 || e.groups == nil {
		return group
	}
	return e.groups.Nearest(e.groups.ColumnsOf(e.first), e.Table.Row(row))
}

// ownRows makes evidence of the votes on rows of the table.
func (e *Examiner) ownRows(v *team.View, asked question.Rows, inTable []int, votes [][]vote.Ballot) []judge.Row {
	answers := make([]string, len(inTable))
	for k, row := range inTable {
		answers[k] = e.Table.Answer(row)
	}
	all := e.newRows(v, asked, answers, inTable, votes)
	for k, row := range inTable {
		all[k].Group = e.groupOf(row)
	}
	return slices.DeleteFunc(all, func(row judge.Row) bool { return math.IsNaN(row.Number) })
}

// standIn returns the model whose kind gives the baseline: a model file itself, and else auto, for which it is nil.
func (e *Examiner) standIn(v *team.View) *train.Model {
	if model, ok := v.Self.Model.(*train.Model); ok && (model.Card().Kind == train.Auto || !model.LearntFrom(e.Table)) {
		return model
	}
	return nil
}

// baseline returns judge.Evidence.Baseline.
func (e *Examiner) baseline(ctx context.Context, v *team.View) (map[int]vote.Ballot, error) {
	unseen, err := e.outOfFold(ctx, e.standIn(v))
	votes := map[int]vote.Ballot{}
	for k := 0; k < len(unseen.Rows) && err == nil; k++ {
		votes[unseen.Rows[k]], err = e.ownBallot(v, unseen.Answers[k])
	}
	if err != nil {
		return nil, err
	}
	return votes, nil
}

// outOfFold returns what models like this one, or auto for nil, say about rows that they have not learnt from, and about
// the means of their groups. That takes long, so it is kept.
func (e *Examiner) outOfFold(ctx context.Context, model *train.Model) (train.Unseen, error) {
	e.fitting.Lock()
	defer e.fitting.Unlock()
	if unseen, ok := e.refits[model]; ok {
		return unseen, nil
	}
	var blur func(int) ml.Row
	if e.groups != nil {
		blur = func(row int) ml.Row { return e.meanOf(e.groupOf(row)) }
	}
	unseen, err := train.UnseenAnswers(ctx, e.Table, model, blur)
	if err == nil {
		e.refits[model] = unseen
	}
	return unseen, err
}

// ownBallot makes a vote of an answer of outOfFold, which has the labels of the table.
func (e *Examiner) ownBallot(v *team.View, p ml.Prediction) (own vote.Ballot, err error) {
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
	own.Unseen, own.Table, own.Pool = v.Self.Unseen, v.Self.Table, v.Self.Pool
	return own, err
}

func (e *Examiner) tableRows(v *team.View, inTable []int) question.Rows {
	row := func(k int) ml.Row { return e.Table.Row(inTable[k]) }
	return e.asQuestions(v, e.Table.Columns, e.Table.Constant, len(inTable), row)
}

// asQuestions returns n rows as people would ask them: with the columns that are the same in all, and with the names
// that the own model has now.
func (e *Examiner) asQuestions(v *team.View, columns, same []ml.Column, n int, row func(int) ml.Row) question.Rows {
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
	asked := question.Rows{Names: question.NewNames(names)}
	for i := range n {
		asked.Values = append(asked.Values, slices.Concat(row(i), rest))
	}
	return asked
}
