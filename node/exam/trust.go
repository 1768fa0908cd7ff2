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
	"caucus/node/weigh/vote"
)

// learn returns how far to trust each voter, for the view and for people. given is how many labelled rows there are.
func learn(v *team.View, exam weigh.Exam, given int) (team.Trust, api.Weights) {
	of := exam.Trust(len(v.Voters))
	trust := team.Trust{Of: map[identity.ID]float64{}}
	for j, m := range v.Voters {
		if len(exam) > 0 {
			trust.Of[m.ID] = of[j]
		}
	}
	exam = exam.Trusting(counted(v, trust))
	trust.Power = exam.Power(len(v.Labels))
	if v.Self.Number != nil && len(exam) >= weigh.LeastRows {
		trust.Off = ml.Most(exam.Scores(exam.Answers(weigh.Formula{})))
	}
	out := api.Weights{Labels: len(exam), Method: api.Auto, Power: trust.Power, Off: trust.Off}
	for j, m := range v.Voters {
		w := score(exam, j)
		w.Node, w.Name, w.Model, w.Weight = string(m.ID), m.Name, m.Kind, of[j]/float64(len(of))
		out.Members = append(out.Members, w)
	}
	best := floats.MaxIdx(of)
	if of[best] >= weigh.MuchTrust {
		out.Method, trust.Best = api.Learnt, v.Voters[best].ID
	}
	out.Reason = reason(v, out, out.Members[best], given)
	trust.Reason = out.Reason
	return trust, out
}

// counted returns the trust in each voter, as a question would count it.
func counted(v *team.View, trust team.Trust) (of []float64) {
	for _, m := range v.Voters {
		of = append(of, trust.In(m.ID, m.Doubt))
	}
	return of
}

// score counts the rows that a voter answered, how right it was, and how much its votes count.
func score(exam weigh.Exam, voter int) (w api.MemberWeight) {
	for _, row := range exam {
		b := row.Votes[voter]
		if b.Abstain != "" {
			continue
		}
		_, total := vote.Weights(row.Ballots())
		w.Counted++
		w.Counts += b.Weight / total / float64(len(exam))
		w.Error += (math.Abs(b.Number-row.Number) - w.Error) / float64(w.Counted)
		if b.Label == row.Label {
			w.Correct++
		}
	}
	w.Counts = math.Round(w.Counts*1e6) / 1e6
	return w
}

// reason says why votes count as they do. best is the most trusted voter.
func reason(v *team.View, w api.Weights, best api.MemberWeight, given int) string {
	const similar = "whoever knows rows like yours counts more"
	rows := fmt.Sprintf("your %d labelled rows", w.Labels)
	if w.Labels == 1 {
		rows = "your labelled row"
	}
	isRight := func(m api.MemberWeight) bool { return m.Correct > 0 }
	// Trust also goes by how sure a member was, and where. People only see these figures.
	looksBetter := func(m api.MemberWeight) bool {
		return m.Counted > 0 && (m.Correct*best.Counted > best.Correct*m.Counted || m.Error < best.Error)
	}
	switch {
	case given == 0:
		return similar
	case w.Labels == 0:
		return fmt.Sprintf("%s: the models were trained on your %d labelled rows, or cannot answer them", similar, given)
	case v.Self.Number == nil && !slices.ContainsFunc(w.Members, isRight):
		return "No model is right on any labelled row: are these the right answers?"
	case w.Method != api.Learnt:
		return similar + ", and no model is much better than the others on " + rows
	case slices.ContainsFunc(w.Members, looksBetter):
		return "each vote counts by how much it helped the joint answer on " + rows
	}
	return best.Name + " did best on " + rows
}
