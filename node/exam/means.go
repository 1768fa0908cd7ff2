package exam

import (
	"context"
	"slices"
	"strconv"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

// mustBlur reports whether somebody can only be examined on the means of the own groups.
func (e *Examiner) mustBlur(v *team.View) bool {
	return e.Table != nil && e.groups != nil && slices.ContainsFunc(v.Voters, func(m *team.Member) bool { return answersMeans(v, m) })
}

// answersMeans reports whether a member can only be asked about means. A language model is not: it costs money.
func answersMeans(v *team.View, m *team.Member) bool {
	hidden := v.Self.MembersOnly && v.IsShutOut(m)
	return m.CanVote() && m.Lent == nil && m.MaxRows == 0 && !m.TakesFile() && !hasOwnRows(v, m) && !hidden
}

// onMeans returns the exam on rows of the own table, in which all voters get the mean of its group in place of a row.
func (e *Examiner) onMeans(ctx context.Context, v *team.View) (weigh.Exam, error) {
	unseen, err := e.refitted(ctx, v, true)
	if err != nil {
		return nil, err
	}
	inTable := unseen.Rows
	byGroup := e.votes.ask(team.WithAbout(ctx, api.SentMadeUp), v, e.means(v))
	votes, blur := make([][]vote.Ballot, len(inTable)), map[int]float64{}
	for k, row := range inTable {
		own, err := e.refittedVote(v, unseen.Blurred[k])
		if err != nil {
			return nil, err
		}
		blur[row] = unseen.Blurred[k].Number - unseen.Answers[k].Number
		votes[k] = slices.Clone(byGroup[e.groupOf(row)])
		standInForSameRows(v, votes[k], own)
	}
	exam := e.newExam(v, e.tableRows(v, inTable), inTable, votes)
	for k, row := range exam {
		exam[k].Blur = blur[row.Index]
	}
	return exam, nil
}

// means returns the means of the own groups, to be asked.
func (e *Examiner) means(v *team.View) questionSet {
	columns := e.groups.ColumnsOf(e.first)
	mean := func(group int) ml.Row { return e.groups.MeanRow(columns, group) }
	p := questionSet{name: "means", Rows: e.asQuestions(v, columns, e.groups.Same, len(e.groups.Rows), mean)}
	p.by = func(m *team.Member) []*team.Member {
		if answersMeans(v, m) {
			return []*team.Member{m}
		}
		return onlyCopy(v)(m)
	}
	for group := range p.Len() {
		p.keys = append(p.keys, strconv.Itoa(group))
	}
	return p
}
