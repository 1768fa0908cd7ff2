package exam

import (
	"context"
	"fmt"
	"slices"
	"strconv"

	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/api"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

const mostRows = 3000 // of a table: more would tell no more

// newRow returns a row of an exam, unless no model can give its right answer.
func newRow(v *team.View, answer string, votes []vote.Ballot, place weigh.Place) (row weigh.Row, ok bool) {
	row = weigh.Row{Label: -1, Votes: votes, Near: place.Near}
	for j := range votes {
		votes[j].Weight = place.Weights[j] * (1 - votes[j].Unread)
	}
	if v.Self.Number != nil {
		row.Number, ok = ml.ReadNumber(answer)
		return row, ok
	}
	if row.Label = slices.Index(v.Labels, answer); row.Label < 0 {
		row.Label = ml.MatchLabel(v.Labels, v.Self.Label(answer))
	}
	return row, row.Label >= 0
}

// ownerElseCopy prefers the member itself: its copy does not know which rows it has learnt from.
func (e *examiner) ownerElseCopy(v *team.View) func(*team.Member) []*team.Member {
	return func(m *team.Member) []*team.Member {
		if !e.Here && !v.IsShutOut(m) {
			return []*team.Member{m.By(nil), m.By(m.Lent)}
		}
		if home, whyNot := v.AtHome(m); whyNot == "" {
			return []*team.Member{home}
		}
		return nil
	}
}

// onLabelled returns the exam on all labelled rows, and its part with those of this node. given is how many there
// are: a row proves nothing about a model that has learnt from it.
func (e *examiner) onLabelled(ctx context.Context, v *team.View) (all, own weigh.Exam, given int) {
	mine, others := e.Labelled()
	labelled := slices.Concat(others, mine)
	p := paper{name: "labelled", by: e.ownerElseCopy(v)}
	features := make([]api.Features, len(labelled))
	for k, row := range labelled {
		features[k].ByName = row.Features
		p.keys = append(p.keys, row.Key())
	}
	var err error
	if p.Rows, err = v.Rows(features); err != nil || len(labelled) == 0 {
		return nil, nil, len(labelled)
	}
	places := v.Knows().Places(p.Rows, nil)
	for k, votes := range e.votes.ask(team.WithAbout(ctx, api.SentLabelled), v, p) {
		if votes[0].Trained { // the others may have the same table, and not recognise the row in their form of it
			continue
		}
		for j, b := range votes {
			if b.Trained {
				votes[j] = noVote
			}
		}
		if v.Self.Number != nil { // 0.2.0 has kept 12% as 0.12
			labelled[k].Label = v.Self.Label(labelled[k].Label)
		}
		row, ok := newRow(v, labelled[k].Label, votes, places[k])
		if ok && slices.ContainsFunc(votes, func(b vote.Ballot) bool { return b.Abstain == "" }) {
			all = append(all, row)
		}
		if ok && k >= len(others) && votes[0].Abstain == "" {
			own = append(own, row)
		}
	}
	return all, own, len(labelled)
}

// A sheet is an exam on rows of this node.
type sheet struct {
	weigh.Exam
	isLabelled bool
	sharp      []ml.Prediction // only if the rows are blurred: the own votes on the rows themselves
}

// onTable returns the exam on rows that the own model has learnt from: as they are, or blurred.
func (e *examiner) onTable(ctx context.Context, v *team.View, blurred bool) (s sheet, err error) {
	unseen, err := e.unseenAnswers(ctx, v, blurred)
	if err != nil {
		return s, err
	}
	var kept []int // places in unseen
	for k := 0; k < len(unseen.Rows); k += 1 + len(unseen.Rows)/mostRows {
		kept = append(kept, k)
	}
	t, p := e.Table, paper{name: "table", by: onlyCopy(v)}
	p.Rows = e.asQuestions(v, t.Columns, t.Constant, len(kept), func(i int) ml.Row { return t.Row(unseen.Rows[kept[i]]) })
	inside := make([]int, len(kept))
	for i, k := range kept {
		inside[i] = e.groups.Of(unseen.Rows[k])
	}
	places, own := v.Knows().Places(p.Rows, inside), unseen.Answers
	if blurred {
		p, own, ctx = e.means(v), unseen.Blurred, team.WithAbout(ctx, api.SentMadeUp)
	}
	for i := range p.Len() {
		p.keys = append(p.keys, strconv.Itoa(i))
	}
	votes := e.votes.ask(ctx, v, p)
	for i, k := range kept {
		group, asked := e.groupOf(unseen.Rows[k]), i
		if blurred {
			asked, s.sharp = group, append(s.sharp, unseen.Answers[k])
		}
		ballots, err := e.withOwnVote(v, votes[asked], own[k])
		if err != nil {
			return sheet{}, err
		}
		row, _ := newRow(v, t.Answer(unseen.Rows[k]), ballots, places[i]) // withOwnVote has found all labels
		row.Group = group
		s.Exam = append(s.Exam, row)
	}
	return s, nil
}

// unseenAnswers returns what the own model would say about its rows if they were new. That takes long, so it is kept.
func (e *examiner) unseenAnswers(ctx context.Context, v *team.View, blurred bool) (fit.Unseen, error) {
	if e.unseen.Rows != nil && (!blurred || e.unseen.Blurred != nil) {
		return e.unseen, nil
	}
	var blur func(int) ml.Row
	if blurred {
		blur = func(row int) ml.Row { return e.groups.MeanRow(e.groups.ColumnsOf(e.first), e.groupOf(row)) }
	}
	var err error
	e.unseen, err = fit.UnseenAnswers(ctx, e.Table, v.Self.Model, blur)
	e.votes.forget("table") // a large table has another sample now
	return e.unseen, err
}

// groupOf returns the group of a row of the table, or the nearest one.
func (e *examiner) groupOf(row int) int {
	if group := e.groups.Of(row); group >= 0 || e.groups == nil {
		return group
	}
	return e.groups.Nearest(e.groups.ColumnsOf(e.first), e.Table.Row(row))
}

// withOwnVote returns the votes on a row of the table with the own one. Who has the same rows knows their answers,
// so it gets the own vote, too: on new rows, it is like the own model.
func (e *examiner) withOwnVote(v *team.View, votes []vote.Ballot, p ml.Prediction) ([]vote.Ballot, error) {
	own, err := vote.NewNumber(p.Number, 0)
	if v.Self.Number == nil {
		places := make([]int, len(e.Table.Labels))
		for l, label := range e.Table.Labels {
			if places[l] = ml.MatchLabel(v.Labels, v.Self.Label(label)); places[l] < 0 {
				return nil, fmt.Errorf("your table has the label %.40q, and no model has it", label)
			}
		}
		own, err = vote.New(p.Label, p.Probabilities, 0, places, len(v.Labels))
	}
	own.Unseen, own.Table = v.Self.Unseen, v.Self.Table
	votes = slices.Clone(votes)
	for j, m := range v.Voters {
		if hasOwnRows(v, m) && m.CanVote() {
			votes[j] = own
		}
	}
	return votes, err
}

// hasOwnRows reports whether a member is this node, or has learnt from the same table.
func hasOwnRows(v *team.View, m *team.Member) bool {
	return m == v.Self || m.Table != 0 && m.Table == v.Self.Table
}

func onlyCopy(v *team.View) func(*team.Member) []*team.Member {
	return func(m *team.Member) []*team.Member {
		if m.Lent == nil || hasOwnRows(v, m) {
			return nil
		}
		return []*team.Member{m.By(m.Lent)}
	}
}

// answersMeans reports whether a member can only be asked about means. A language model is not: it costs money.
func answersMeans(v *team.View, m *team.Member) bool {
	hidden := v.Self.MembersOnly && v.IsShutOut(m)
	return m.CanVote() && m.Lent == nil && m.MaxRows == 0 && !hasOwnRows(v, m) && !hidden
}

// means returns the means of the own groups as a paper.
func (e *examiner) means(v *team.View) paper {
	columns := e.groups.ColumnsOf(e.first)
	mean := func(group int) ml.Row { return e.groups.MeanRow(columns, group) }
	by := func(m *team.Member) []*team.Member {
		if answersMeans(v, m) {
			return []*team.Member{m}
		}
		return onlyCopy(v)(m)
	}
	return paper{name: "means", by: by, Rows: e.asQuestions(v, columns, e.groups.Same, len(e.groups.Rows), mean)}
}

// asQuestions returns n rows as people would ask them: with the columns that are the same in all, and with the names
// that the own model has now.
func (e *examiner) asQuestions(v *team.View, columns, same []ml.Column, n int, row func(int) ml.Row) rows.Rows {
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
