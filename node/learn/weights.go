package learn

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/rows"
	"caucus/node/team"
	"caucus/node/vote"
)

// lessons are labelled rows with the votes of the members.
type lessons struct {
	rows    []lesson
	labels  int  // how many different ones there are
	numbers bool // the team predicts a number: see rateNumbers
}

type lesson struct {
	label   int
	ballots []vote.Ballot // of each member; without probabilities if it has no vote that counts
	knows   []float64     // how much each member knows about the row
	number  float64       // the right answer, if the team predicts a number
}

const (
	// Each member begins with so many imagined rows in which it earned what its weights promised.
	imagined = 3
	// A single row must not decide that a member is useless.
	leastProbability = 0.001
	// How strongly the labels must speak for surer or less sure answers.
	caution = 10
	// A mean of several members is less sure than it could be. Measured on large tables without labels.
	usualPower = 1.5
)

// lessons puts rows and answers together. Rows without any vote that counts are left out.
func (l *Learner) lessons(view *team.View, labelled []taught) lessons {
	if len(labelled) == 0 {
		return lessons{}
	}
	asked, err := view.Rows(features(labelled))
	if err != nil { // then nobody knows more than the others
		asked = rows.Rows{Values: make([]ml.Row, len(labelled))}
	}
	knows, _ := team.Knowledge(l.members, (*team.Member).SharesTask).Weights(asked)
	labels := view.Labels
	var out lessons
	var right []string // of each row, if the team predicts a number
	own := l.answers[view.Self.ID]
	for i, row := range labelled {
		if own[row.key].Trained { // the others may have the same table, and not recognise the row in their form of it
			continue
		}
		if !slices.Contains(labels, row.Label) {
			row.Label = view.Self.Label(row.Label)
		}
		label := ml.MatchLabel(labels, row.Label)
		if label < 0 {
			label = len(labels) // one more stands for all that nobody has
		}
		lesson, votes := lesson{label: label, ballots: make([]vote.Ballot, len(l.members)), knows: knows[i]}, 0
		for j, m := range l.members {
			v, ok := l.answers[m.ID][row.key]
			if !ok || v.Abstain != "" || v.Trained {
				continue
			}
			votes++
			lesson.ballots[j] = v
			lesson.ballots[j].Probabilities = append(slices.Clip(v.Probabilities), 0)
			out.numbers = len(labels) == 0
		}
		if votes > 0 {
			out.rows, right = append(out.rows, lesson), append(right, row.Label)
		}
	}
	if out.numbers {
		return rateNumbers(out.rows, right)
	}
	out.labels = len(labels) + 1
	return out
}

// weigh learns how far to trust each member. given is how many labelled rows there are.
func weigh(members []*team.Member, l lessons, given int) *api.Weights {
	out := &api.Weights{Labels: len(l.rows), Method: api.Auto, Members: make([]api.MemberWeight, len(members))}
	for j, trust := range learnTrust(l.rows, len(members)) {
		out.Members[j] = api.MemberWeight{Node: string(members[j].ID), Name: members[j].Name, Model: members[j].Kind, Weight: trust}
	}
	l.count(out.Members)
	for j := range out.Members {
		out.Members[j].Counts = math.Round(out.Members[j].Counts*1e6) / 1e6
	}
	out.Power = learnPower(l.shares(out.Members), l.rows)
	if l.numbers {
		l.measureNumbers(out)
	}
	n, best := len(l.rows), mostTrusted(out.Members)
	const similar = "whoever knows rows like yours counts more"
	switch {
	case given == 0:
		out.Reason = similar
	case n == 0:
		out.Reason = fmt.Sprintf(similar+": the models were trained on your %d labelled rows, so these teach nothing", given)
	case !l.numbers && !slices.ContainsFunc(out.Members, func(m api.MemberWeight) bool { return m.Correct > 0 }):
		out.Reason = "No model is right on any labelled row: are these the right answers?"
	case out.Members[best].Weight*float64(len(members)) < 1.1:
		out.Reason = fmt.Sprintf(similar+", and no model is much better than the others on your %s", labelled(n))
	default:
		out.Method = api.Learnt
		out.Reason = fmt.Sprintf("%s did best on your %s", members[best].Name, labelled(n))
		if slices.ContainsFunc(out.Members, func(m api.MemberWeight) bool { return isBetter(m, out.Members[best]) }) {
			out.Reason = fmt.Sprintf("each vote counts by how much it helped the joint answer on your %s", labelled(n))
		}
	}
	return out
}

func mostTrusted(members []api.MemberWeight) (best int) {
	for j, m := range members {
		if m.Weight > members[best].Weight {
			best = j
		}
	}
	return best
}

// isBetter compares by the figures that people see. Trust also goes by how sure a member was, and where.
func isBetter(a, b api.MemberWeight) bool {
	return a.Counted > 0 && (a.Correct*b.Counted > b.Correct*a.Counted || a.Error < b.Error)
}

// count counts the rows that each member answered, those with the right label, and how much its votes count.
func (l lessons) count(members []api.MemberWeight) {
	for _, row := range l.rows {
		total := 0.0
		for j, b := range row.ballots {
			if b.Probabilities != nil {
				total += members[j].Weight * row.knows[j]
			}
		}
		for j, b := range row.ballots {
			if b.Probabilities == nil {
				continue
			}
			members[j].Counted++
			members[j].Counts += members[j].Weight * row.knows[j] / total / float64(len(l.rows))
			if b.Label == row.label && !l.numbers {
				members[j].Correct++
			}
		}
	}
}

// shares returns the shares of each label in the joint answers.
func (l lessons) shares(members []api.MemberWeight) (shares [][]float64) {
	for _, row := range l.rows {
		var ballots []vote.Ballot
		for j, b := range row.ballots {
			if b.Probabilities != nil {
				b.Weight = members[j].Weight * row.knows[j]
				ballots = append(ballots, b)
			}
		}
		shares = append(shares, vote.Joint(ballots, l.labels).Shares)
	}
	return shares
}

// learnPower finds how to sharpen the shares, so that the joint answer is right in 80 % of the
// rows for which it says 80 %.
func learnPower(shares [][]float64, rows []lesson) float64 {
	best, least := usualPower, math.Inf(1)
	for step := -15.0; step <= 15; step++ {
		change := math.Pow(1.05, step)
		loss := caution * math.Log(change) * math.Log(change)
		for i, row := range rows {
			loss -= math.Log(max(vote.Sharpen(shares[i], usualPower*change)[row.label], leastProbability))
		}
		if loss < least {
			best, least = usualPower*change, loss
		}
	}
	return best
}

// learnTrust finds how much more or less each member earned than it promised. In each row, the credit for
// the right label is divided among those who gave it a high probability; who knows rows like it promises a
// larger part. The result adds up to 1.
func learnTrust(rows []lesson, members int) []float64 {
	trust := slices.Repeat([]float64{1}, members)
	for step := 0; step < 200 && len(rows) > 0; step++ {
		earned, promised := slices.Repeat([]float64{imagined}, members), slices.Repeat([]float64{imagined}, members)
		for _, row := range rows {
			credit, weight := 0.0, 0.0
			for j, b := range row.ballots {
				if b.Probabilities != nil {
					credit += trust[j] * row.knows[j] * max(b.Probabilities[row.label], leastProbability)
					weight += trust[j] * row.knows[j]
				}
			}
			for j, b := range row.ballots {
				if b.Probabilities != nil {
					earned[j] += trust[j] * row.knows[j] * max(b.Probabilities[row.label], leastProbability) / credit
					promised[j] += row.knows[j] / weight
				}
			}
		}
		for j := range trust {
			trust[j] = earned[j] / promised[j]
		}
	}
	total := 0.0
	for _, x := range trust {
		total += x
	}
	for j := range trust {
		trust[j] /= total
	}
	return trust
}

func labelled(rows int) string {
	if rows == 1 {
		return "labelled row"
	}
	return fmt.Sprintf("%d labelled rows", rows)
}
