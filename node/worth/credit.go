package worth

import (
	"math"
	"slices"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/ml/fit"
	"caucus/node/team"
	"caucus/node/vote"
)

// credit finds out how right the lent models are near each group of the own rows. ballots are those of each voter.
func (s *sample) credit(v *team.View, ballots [][]vote.Ballot) map[identity.ID]team.Credit {
	right, found := map[identity.ID][]float64{}, map[identity.ID]team.Credit{}
	_, fitted := v.Self.Model.(*fit.Model)
	for i, m := range v.Voters {
		switch own := i == 0; {
		case ballots[i] == nil || own && !fitted || !own && (m.Lent == nil || team.SameRows(v.Self.Groups, m.Groups)):
		case s.numbers != nil:
			given := s.For(m.Card.Card, m.Names)
			right[m.ID] = s.off(ballots[i])
			found[m.ID] = team.Credit{Times: s.unit(ballots[i], func(k int) bool { return !own && knowsValues(m.Profile, given[k]) })}
		default:
			right[m.ID] = s.right(ballots[i])
			if where, says := s.mixed(ballots[i], m.Places); where >= 0 && !own {
				found[m.ID] = team.Credit{Where: v.Labels[where], Says: v.Labels[says]}
			}
		}
	}
	if s.numbers != nil {
		closeness(right)
	}
	for id, of := range right {
		if !slices.ContainsFunc(of, func(x float64) bool { return !math.IsNaN(x) }) { // it abstains, which says nothing
			delete(found, id)
			continue
		}
		c := found[id]
		c.Right = nearGroups(of, s.groups, len(v.Self.Groups.Rows))
		found[id] = c
	}
	return found
}

// A judge knows the right answers of some rows: the places of their labels in the team, or numbers.
type judge struct {
	labels  []int
	numbers []float64
}

// add adds the right answer of a row.
func (j *judge) add(v *team.View, answer string) (known bool) {
	if v.Self.Number != nil {
		x, ok := ml.ReadNumber(answer)
		if ok {
			j.numbers = append(j.numbers, x)
		}
		return ok
	}
	label := ml.MatchLabel(v.Labels, v.Self.Label(answer))
	if label >= 0 {
		j.labels = append(j.labels, label)
	}
	return label >= 0
}

// right returns the probabilities that a model gives to the right labels. NaN means that it has no answer.
func (j *judge) right(ballots []vote.Ballot) []float64 {
	right := make([]float64, len(ballots))
	for k, b := range ballots {
		if right[k] = math.NaN(); b.Abstain == "" {
			right[k] = b.Probabilities[j.labels[k]]
		}
	}
	return right
}

// off returns how far off the numbers of a model are.
func (j *judge) off(ballots []vote.Ballot) []float64 {
	off := make([]float64, len(ballots))
	for k, b := range ballots {
		if off[k] = math.Abs(b.Number - j.numbers[k]); b.Abstain != "" {
			off[k] = math.NaN()
		}
	}
	return off
}

// closeness turns how far off numbers are into how right they are: 1 is exact, and 0.5 is as far off as usual.
func closeness(offs map[identity.ID][]float64) {
	var all []float64
	for _, of := range offs {
		all = append(all, slices.DeleteFunc(slices.Clone(of), math.IsNaN)...)
	}
	if len(all) == 0 {
		return
	}
	slices.Sort(all)
	usual := max(all[len(all)/2], math.SmallestNonzeroFloat64)
	for _, of := range offs {
		for k, off := range of {
			of[k] = 1 / (1 + off/usual)
		}
	}
}

// unit returns how many times the right numbers a model says, such as 2.2 if it has learnt from pounds. It is 0 if
// that differs from row to row, or is about 1. Only rows count that the model knows: with others, it is often wrong.
func (j *judge) unit(ballots []vote.Ballot, knows func(row int) bool) float64 {
	var times []float64
	for k, b := range ballots {
		if b.Abstain == "" && knows(k) && j.numbers[k] != 0 {
			times = append(times, b.Number/j.numbers[k])
		}
	}
	if len(times) < 10 { // may be chance
		return 0
	}
	slices.Sort(times)
	low, usual, high := times[len(times)/8], times[len(times)/2], times[len(times)*7/8]
	if !(usual > 1.5 || usual > 0 && usual < 1/1.5) || low < usual/1.4 || high > 1.4*usual {
		return 0
	}
	return math.Round(100*usual) / 100
}

// mixed finds a label that a model mostly calls by the name of another one, although it knows both. Else it
// returns -1.
func (j *judge) mixed(ballots []vote.Ballot, known []int) (where, says int) {
	mostly := func(label int) int {
		count, total := map[int]int{}, 0
		for k, b := range ballots {
			if j.labels[k] == label && b.Abstain == "" {
				count[b.Label]++
				total++
			}
		}
		for said, n := range count {
			if total >= 5 && 2*n > total { // fewer may be chance
				return said
			}
		}
		return -1
	}
	for _, label := range known {
		// Who always says the same is not mixed up.
		if says := mostly(label); says >= 0 && says != label && !slices.Contains([]int{-1, says}, mostly(says)) {
			return label, says
		}
	}
	return -1, -1
}

// nearGroups returns the mean for each group. Where there are few rows, the mean of all counts, too.
func nearGroups(right []float64, groups []int, n int) []float64 {
	sums, rows, sum, all := make([]float64, n), make([]float64, n), 0.0, 0.0
	for i, x := range right {
		if !math.IsNaN(x) {
			sums[groups[i]], rows[groups[i]] = sums[groups[i]]+x, rows[groups[i]]+1
			sum, all = sum+x, all+1
		}
	}
	for g := range sums {
		sums[g] = math.Round(1000*(sums[g]+sum/max(all, 1))/(rows[g]+1)) / 1000
	}
	return sums
}

// knowsValues reports whether all numbers of a row are among those that a member has learnt from, or close to them.
func knowsValues(p *team.Profile, row ml.Row) bool {
	for j, c := range p.Columns {
		near := (c.Max - c.Min) / 4
		if x, ok := row[j].Number(); ok && !(x >= c.Min-near && x <= c.Max+near) {
			return false
		}
	}
	return true
}
