package round

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/exam/measure"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/weigh/vote"
)

// Evaluate asks all members about a table, and compares their votes with its right answers.
func Evaluate(ctx context.Context, view *team.View, q api.TestTable, o Options) (*api.Evaluation, error) {
	table, err := rows.OpenTest(view.Form.Card.Card, q)
	if err != nil {
		return nil, err
	}
	o.WaitAll, o.Owners = true, true
	var mine, anyone meter
	var members, copies, notes []string
	for _, m := range view.Voters {
		if members = append(members, m.Name); m.Lent != nil && !m.Online {
			copies = append(copies, m.Name)
		}
	}
	if copies != nil {
		notes = append(notes, "a copy cannot tell which rows it has learnt from, and looks too good on them: "+rows.ListNames(copies))
	}
	slices.Sort(members)
	missing, counted := "", 0
	duels := map[string]*measure.Duel{api.ForMe: {}, api.ForAnyone: {}}
	for part, err := table.Next(); err != io.EOF; part, err = table.Next() {
		if err != nil {
			return nil, err
		}
		r := Ask(ctx, view, part.Rows, o)
		if mine == nil { // the first part
			notes, o = slices.Concat(table.Notes, r.notes, notes), r.options
			mine, anyone = r.newMeter(members, r.countVotes), r.newMeter(members, r.forAnyone)
		}
		missing = cmp.Or(missing, r.Missing())
		r.forgetChance(part.Right)
		r.compareChoices(part.Right, duels)
		counted += r.score(members, part.Right, mine)
		if view.Own.Part > 0 {
			r.score(members, part.Right, anyone)
		}
	}
	if counted == 0 {
		return nil, errors.New("the table has no row with a right answer")
	}
	if missing != "" {
		notes = append(notes, "not everybody voted on all rows: "+missing)
	}
	e := mine.Evaluation()
	if other := anyone.Evaluation().Joint; measure.Differ(other, e.Joint) {
		e.Anyone = &other
	}
	mineFirst := ""
	if view.Form == view.Self.Profile { // in a packed team, nobody is me
		mineFirst = measure.AloneAndTogether(e, slices.Index(members, view.Self.Name))
	}
	sentences := []string{mineFirst, adviseChoice(duels, len(view.Labels) == 0), e.Verdict}
	e.Verdict = strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
	e.Method, e.Notes = o.Method, append(notes, e.Notes...)
	return &e, nil
}

// A meter counts right labels, or how far off numbers are.
type meter interface {
	Add(right string, votes []vote.Ballot)
	Evaluation() api.Evaluation
}

func (r *Round) newMeter(members []string, count func([]vote.Ballot) vote.Result) meter {
	if len(r.Labels) == 0 {
		return measure.NewNumbers(members, count)
	}
	return measure.New(members, r.Labels, count)
}

// score gives a meter the votes on the rows with a right answer, in the order of members.
func (r *Round) score(members, answers []string, m meter) (rows int) {
	for row, right := range answers {
		if right == "" {
			continue
		}
		if i := ml.MatchLabel(r.Labels, right); i >= 0 { // perhaps only a teammate has it
			right = r.Labels[i]
		}
		votes := slices.Repeat([]vote.Ballot{{Abstain: "it did not vote"}}, len(members))
		ballots := r.ballots(row)
		for _, v := range r.voters {
			if v.voted(row) {
				votes[slices.Index(members, v.Name)], ballots = ballots[0], ballots[1:]
			}
		}
		m.Add(right, votes)
		rows++
	}
	return rows
}

// forgetChance takes back that a member has learnt from a row, where its few columns are equal by chance. That is so
// if different rows of the file are the same to it.
func (r *Round) forgetChance(answers []string) {
	for i := range r.voters {
		v := &r.voters[i]
		if v.outcome != api.OK {
			continue
		}
		var given []ml.Row
		same := map[string][]int{}
		for row, b := range v.ballots {
			if b.Trained && given == nil {
				given = r.Rows.For(v.Card.Card, v.Names)
			}
			if b.Trained {
				key := fmt.Sprintf("%q", given[row])
				same[key] = append(same[key], row)
			}
		}
		for _, rows := range same {
			differs := func(row int) bool {
				return answers[row] != answers[rows[0]] || !slices.Equal(r.Rows.Values[row], r.Rows.Values[rows[0]])
			}
			if !slices.ContainsFunc(rows, differs) {
				continue
			}
			for _, row := range rows {
				v.ballots[row].Trained = false
			}
		}
	}
}
