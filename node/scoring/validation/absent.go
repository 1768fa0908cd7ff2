package validation

import (
	"maps"
	"slices"

	"caucus/cluster/identity"
	"caucus/node/api"
	"caucus/node/note"
	"caucus/node/team"
)

// LastScores has the members' latest scores on this node's own rows, for the time when they are offline.
type LastScores struct {
	labelled, rows int // Evidence.LabelledCount and api.Evaluation.Rows
	of             map[identity.ID]api.Score
}

func (r *Result) rememberScores(e api.Evaluation) {
	last := LastScores{labelled: r.LabelledCount, rows: e.Rows, of: map[identity.ID]api.Score{}}
	maps.Copy(last.of, r.scoresOn(e))
	for j, m := range r.View.Voters {
		if e.Members[j].Rank > 0 {
			last.of[m.ID] = e.Members[j]
		}
	}
	r.LastScores = last
}

// scoresOn returns the last scores if they are for the rows of e, and otherwise nil.
func (r *Result) scoresOn(e api.Evaluation) map[identity.ID]api.Score {
	if r.LastScores.labelled != r.LabelledCount || r.LastScores.rows != e.Rows {
		return nil
	}
	return r.LastScores.of
}

// away returns the teammates that would vote if they were online, and are not among the voters.
func (r *Result) away() []*team.Member {
	return slices.DeleteFunc(slices.Clone(r.View.Away), func(m *team.Member) bool {
		return !m.SharesTask() || r.View.Member(m.ID) != nil
	})
}

// addAway adds a line for each teammate that is offline. It has no rank, and a score only if hasScores is set.
func (b *LeaderboardBuilder) addAway(e *api.Evaluation, hasScores bool) {
	for _, m := range b.away() {
		var s api.Score
		if hasScores {
			s = b.scoresOn(*e)[m.ID]
		}
		remark := note.Offline.With("member", m.Name, "scored", s.Counted > 0)
		s.Name, s.Model, s.Note = m.Name, m.Kind, remark.Text
		s.Rank = 0
		s.Offline = true
		e.Members = append(e.Members, s)
		e.Findings = append(e.Findings, api.NewFindings(remark)...)
	}
}
