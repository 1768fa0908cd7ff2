package consensus

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
)

// beyondAnswers handles a member that has lent stored predictions (team.Answers) instead of a model. If they don't cover all
// rows and the member's node can be asked, it returns the member set up to ask that node. Otherwise it returns m, and the
// number of rows that are not covered.
func (r *Round) beyondAnswers(m *team.Member, rows []ml.Row) (_ *team.Member, notLent int) {
	if answers, ok := m.Model.(team.Answers); ok {
		notLent = answers.CountUnknown(rows)
	}
	if notLent > 0 && !r.options.Here && m.AnsweredBy(nil).CanVote() {
		return m.AnsweredBy(nil), 0
	}
	return m, notLent
}

// withoutAnswers returns the outcome for a member whose node cannot be asked, and whose stored predictions cover none of the
// rows.
func (r *Round) withoutAnswers(m *team.Member) voter {
	v := voter{Member: m.AnsweredBy(nil), outcome: api.Offline, reason: "it has lent its answers only for other rows"}
	lacking := m.Lacking(r.Rows.Filled())
	if i := slices.IndexFunc(lacking, m.Model.(team.Answers).Needs); i >= 0 {
		v.reason += fmt.Sprintf(", or needs the column %.60s to find them", m.Columns[lacking[i]].Name)
	}
	if m.Online {
		v.outcome, v.reason = api.NotAsked, "because "+v.reason
	}
	return v
}

// notLentNotes names the members whose lent answers cover only a part of the rows.
func (r *Round) notLentNotes() (notes []string) {
	for _, v := range r.voters {
		if v.notLent > 0 {
			notes = append(notes, v.Name+" has lent no answer for some of these rows, so its vote is missing there")
		}
	}
	return notes
}
