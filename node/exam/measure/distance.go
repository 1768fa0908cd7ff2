package measure

import (
	"fmt"
	"math"
	"strconv"
	"strings"

	"caucus/node/api"
	"caucus/node/weigh/vote"
)

// Numbers measures how far off the numbers of each member are, and the joint ones. Rows that a member was
// trained on don't count.
type Numbers struct {
	count   func([]vote.Ballot) vote.Result
	rows    int
	strange int      // rows whose right answer is no number
	members []member // how often each is closer than the joint number
	joint   offSums
	own     []offSums // of each member
	without []offSums // of the joint number without each member
}

// offSums add up how far off somebody is.
type offSums struct {
	rows, sum, squares float64
	mean, spread       float64 // of the right answers; spread is the sum of the squared distances from the mean
}

func (s *offSums) add(off, right float64) {
	s.rows++
	s.sum += off
	s.squares += off * off
	far := right - s.mean // Welford's way, which is exact for large numbers that differ little
	s.mean += far / s.rows
	s.spread += far * (right - s.mean)
}

func (s offSums) score(name string) api.Score {
	score := api.Score{Name: name, Counted: int(s.rows)}
	if s.rows > 0 {
		score.Number = &api.NumberScore{Error: s.sum / s.rows, RMSE: math.Sqrt(s.squares / s.rows)}
		if s.spread > 0 {
			score.Number.R2 = 1 - s.squares/s.spread
		}
	}
	return score
}

// NewNumbers returns a measure of members that predict numbers. count makes one number of their ballots.
func NewNumbers(members []string, count func([]vote.Ballot) vote.Result) *Numbers {
	m := &Numbers{count: count, members: make([]member, len(members)), own: make([]offSums, len(members)), without: make([]offSums, len(members))}
	for i, name := range members {
		m.members[i].Name = name
	}
	return m
}

// Add counts one row: its right answer, and the vote of each member.
func (m *Numbers) Add(answer string, votes []vote.Ballot) {
	right, err := strconv.ParseFloat(answer, 64)
	if err != nil {
		m.strange++
		return
	}
	known := false
	for i, v := range votes {
		if v.Trained {
			m.members[i].Trained++
			known = true
		}
	}
	if known {
		return
	}
	m.rows++
	joint, voted := m.off(right, votes, -1)
	if !voted {
		return
	}
	m.joint.add(joint, right)
	for i, v := range votes {
		if off, voted := m.off(right, votes, i); voted {
			m.without[i].add(off, right)
		}
		if v.Abstain != "" {
			continue
		}
		off := math.Abs(v.Number - right)
		m.own[i].add(off, right)
		m.members[i].won += one(off < joint)
		m.members[i].lost += one(off > joint)
	}
}

// off says how far off the joint number is without one of the votes.
func (m *Numbers) off(right float64, votes []vote.Ballot, without int) (off float64, voted bool) {
	var ballots []vote.Ballot
	for i, v := range votes {
		if v.Abstain == "" && i != without {
			ballots = append(ballots, v)
		}
	}
	return math.Abs(m.count(ballots).Number - right), len(ballots) > 0
}

// Evaluation returns the result for all rows so far.
func (m *Numbers) Evaluation() api.Evaluation {
	e := api.Evaluation{Rows: m.rows, Joint: m.joint.score("together")}
	var trained []string
	var ranked []api.Score // the higher Low is, the better
	for i, member := range m.members {
		score := m.own[i].score(member.Name)
		ranked = append(ranked, score)
		if n := score.Number; n != nil {
			ranked[i].Low = -n.RMSE
			if w := m.without[i]; w.rows > 0 {
				without := w.sum / w.rows
				n.Without = &without
			}
		}
		if score.Trained = member.Trained; score.Trained > 0 {
			trained = append(trained, fmt.Sprintf("%s %d", score.Name, score.Trained))
		}
		e.Members = append(e.Members, score)
	}
	e.Verdict = verdict("closer", ranked, m.members)
	if trained != nil {
		e.Notes = append(e.Notes, "rows that a model was trained on don't count: "+strings.Join(trained, ", "))
	}
	if m.strange > 0 {
		e.Notes = append(e.Notes, fmt.Sprintf("the right answer of %d rows is no number", m.strange))
	}
	return e
}
