package exam

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/team"
	"caucus/node/weigh"
)

// teaching has the rows that trust is learnt from.
type teaching struct {
	labelled, shared weigh.Exam
	given            int // labelled rows, also those on which nobody has a vote
}

// amongSharers returns the rows of an exam on the table with the votes of those who share it, or nil if nobody does.
// Only they can earn trust there, and what one of them gains the others lose.
func amongSharers(v *team.View, table weigh.Exam) (shared weigh.Exam) {
	for _, row := range table {
		row.Votes = slices.Clone(row.Votes)
		for j, b := range row.Votes {
			if !b.HeldOut || !sharesTable(v, v.Voters[j]) {
				row.Votes[j] = noVote
			}
		}
		if len(row.Ballots()) > 1 {
			shared = append(shared, row)
		}
	}
	return shared
}

// learn returns how far to trust each voter, and how sure their joint answer may be.
func learn(v *team.View, t teaching) team.Trust {
	all := slices.Concat(t.labelled, t.shared)
	trust := trustFrom(v, all)
	whole := t.labelled // rows that the whole team answers
	if !slices.ContainsFunc(v.Voters, func(m *team.Member) bool { return m.CanVote() && !sharesTable(v, m) }) {
		whole = all
	}
	whole = whole.Trusting(counted(v, trust))
	trust.Power = whole.Power(len(v.Labels), v.Formula().Skew)
	if v.Self.Number != nil && len(whole) >= weigh.LeastRows {
		trust.Off = ml.Most(whole.Scores(whole.Answers(weigh.Formula{})))
	}
	best := v.Voters[0]
	for _, m := range v.Voters {
		if trust.Of[m.ID] > trust.Of[best.ID] {
			best = m
		}
	}
	if trust.Of[best.ID] >= weigh.MuchTrust {
		trust.Best = best.ID
	}
	trust.Reason = reason(v, t, all, trust.Best)
	return trust
}

func trustFrom(v *team.View, exam weigh.Exam) team.Trust {
	trust := team.Trust{Of: map[identity.ID]float64{}}
	if len(exam) > 0 {
		for j, of := range exam.Trust(len(v.Voters)) {
			trust.Of[v.Voters[j].ID] = of
		}
	}
	return trust
}

// counted returns the trust in each voter, as a question would count it.
func counted(v *team.View, trust team.Trust) (of []float64) {
	for _, m := range v.Voters {
		of = append(of, trust.In(m.ID, m.Doubt))
	}
	return of
}

// weights returns the results for people, with how each voter did on the labelled rows.
func (r *results) weights(labelled weigh.Exam) api.Weights {
	out := api.Weights{Labels: len(labelled), Method: api.Auto, Reason: r.trust.Reason, Power: r.trust.Power, Off: r.trust.Off}
	if r.trust.Best != "" {
		out.Method = api.Learnt
	}
	counts := r.counts
	if counts == nil { // only teachers have given rows
		counts = r.meanShares(labelled, r.counting("", api.ForAnyone))
	}
	for j, m := range r.view.Voters {
		w := score(labelled, j)
		w.Node, w.Name, w.Model = string(m.ID), m.Name, m.Kind
		w.Weight = r.trust.Learnt(m.ID) / float64(len(r.view.Voters))
		if counts != nil {
			w.Counts = counts[j]
		}
		out.Members = append(out.Members, w)
	}
	return out
}

// meanShares returns the mean share of each voter in the joint answers for the rows of an exam, own part included. Who
// can vote and was not examined is taken to vote as the first one who was. It is nil without rows.
func (r *results) meanShares(exam weigh.Exam, c counting) []float64 {
	if len(exam) == 0 {
		return nil
	}
	shares := make([]float64, len(r.view.Voters))
	var unexamined []int
	for j, m := range r.view.Voters {
		if m.CanVote() && !hasVotesOf(exam, j) {
			unexamined = append(unexamined, j)
		}
	}
	for _, row := range exam {
		votes, first := slices.Clone(row.Votes), row.Ballots()[0]
		for _, j := range unexamined {
			first.Weight, first.Pool = votes[j].Weight, r.view.Voters[j].Pool
			votes[j] = first
		}
		c.addShares(shares, r.weighed(c, votes, r.trust))
	}
	return rounded(shares)
}

// rounded makes shares add up to 1, with as many digits as people can use.
func rounded(shares []float64) []float64 {
	sum := max(floats.Sum(shares), 1e-9)
	for j, share := range shares {
		shares[j] = math.Round(share/sum*1e6) / 1e6
	}
	return shares
}

// score counts the rows that a voter answered, and how right it was.
func score(exam weigh.Exam, voter int) (w api.MemberWeight) {
	for _, row := range exam {
		b := row.Votes[voter]
		if b.Abstain != "" {
			continue
		}
		w.Counted++
		w.Error += (math.Abs(b.Number-row.Number) - w.Error) / float64(w.Counted)
		if b.Label == row.Label {
			w.Correct++
		}
	}
	return w
}

// reason says why votes count as they do. all has the rows of t, and trusted is who counts clearly more, if anybody.
func reason(v *team.View, t teaching, all weigh.Exam, trusted identity.ID) string {
	const similar = "whoever knows rows like yours counts more"
	rows := fmt.Sprintf("your %d labelled rows", len(all))
	if t.shared != nil {
		rows = "the rows that you share"
	} else if len(all) == 1 {
		rows = "your labelled row"
	}
	var scores []api.MemberWeight
	var best api.MemberWeight
	for j, m := range v.Voters {
		if scores = append(scores, score(all, j)); m.ID == trusted {
			best, best.Name = scores[j], m.Name
		}
	}
	isRight := func(m api.MemberWeight) bool { return m.Correct > 0 }
	// Trust also goes by how sure a member was, and where. People only see these figures.
	looksBetter := func(m api.MemberWeight) bool {
		return m.Counted > 0 && (m.Correct*best.Counted > best.Correct*m.Counted || m.Error < best.Error)
	}
	switch {
	case len(all) == 0 && t.given == 0:
		return similar
	case len(all) == 0:
		return fmt.Sprintf("%s: the models were trained on your %d labelled rows, or cannot answer them", similar, t.given)
	case v.Self.Number == nil && !slices.ContainsFunc(scores, isRight):
		return "No model is right on any labelled row: are these the right answers?"
	case trusted == "":
		return similar + ", and no model is much better than the others on " + rows
	case slices.ContainsFunc(scores, looksBetter):
		return "each vote counts by how much it helped the joint answer on " + rows
	}
	return best.Name + " did best on " + rows
}
