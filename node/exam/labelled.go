package exam

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/weigh"
	"caucus/node/weigh/vote"
)

// labelledExam is the exam on labelled rows.
type labelledExam struct {
	all, own weigh.Exam   // own has those that were given to this node
	given    int          // how many rows there are, also those on which nobody has a vote
	inTable  map[int]bool // rows of the own table that are among own
}

// notAgain returns the rows of an exam on the table that are not labelled, too.
func (l labelledExam) notAgain(table weigh.Exam) weigh.Exam {
	return slices.DeleteFunc(slices.Clone(table), func(row weigh.Row) bool { return l.inTable[row.Index] })
}

// ownerElseCopy prefers the member itself: its copy does not know which rows it has learnt from.
func (e *Examiner) ownerElseCopy(v *team.View) func(*team.Member) []*team.Member {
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

// onLabelled asks about the labelled rows of this node and of its teachers.
func (e *Examiner) onLabelled(ctx context.Context, v *team.View) labelledExam {
	mine, others := e.Labelled()
	labelled := slices.Concat(others, mine)
	l := labelledExam{given: len(labelled), inTable: map[int]bool{}}
	if len(labelled) == 0 {
		return l
	}
	p := questionSet{name: "labelled", by: e.ownerElseCopy(v)}
	features, answers := make([]api.Features, len(labelled)), make([]string, len(labelled))
	for k, row := range labelled {
		features[k].ByName, answers[k] = row.Features, row.Label
		if v.Self.Number != nil { // 0.2.0 has kept 12% as 0.12
			answers[k] = v.Self.Label(row.Label)
		}
		p.keys = append(p.keys, row.Key())
	}
	var err error
	if p.Rows, err = v.Rows(features); err != nil { // the own model has no labels yet
		return l
	}
	votes := e.votes.ask(team.WithAbout(ctx, api.SentLabelled), v, p)
	inTable := e.heldOut.NewFinder().Find(v.Knows().For(0, p.Rows), answers)
	e.votes.fail(e.holdOut(ctx, v, p.Rows, inTable, votes))
	for k, place := range v.Knows().Places(p.Rows, e.groupsOf(inTable)) {
		if votes[k][0].Trained { // the others may have the same table, and not recognise the row in their form of it
			for j := range votes[k] {
				votes[k][j].Trained = !votes[k][j].HeldOut
			}
		}
		row, ok := newRow(v, answers[k], proofs(votes[k]), place)
		row.Index = k
		if !ok || len(vote.Cast(row.Votes)) == 0 {
			continue
		}
		l.all = append(l.all, row)
		if k >= len(others) && row.Votes[0].Abstain == "" {
			l.own, l.inTable[inTable[k]] = append(l.own, row), true
		}
	}
	return l
}

// proofs returns the votes that say something about their members: not those on rows that they have learnt from.
func proofs(votes []vote.Ballot) []vote.Ballot {
	votes = slices.Clone(votes)
	for j, b := range votes {
		if b.Trained {
			votes[j] = noVote
			votes[j].Trained = true
		}
	}
	return votes
}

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
