package metrics

import (
	"math"

	"caucus/node/api"
)

// z is how many standard errors an interval for 95 % reaches to each side.
const z = 1.96

// A player is a line of the scoreboard: a member, or a way to answer together.
type player struct {
	name                string
	rows, loss, squares float64  // the rows that it has answered, and sums over them
	last                float64  // loss of the newest row
	center, spread      float64  // of the right numbers: their mean, and the sum of the squared distances from it
	cases               caseSums // of its losses
	contest             contest
	duels               map[*player]*duel

	// Only of a member.
	withoutRows, withoutLoss float64 // of the joint answer without it
}

func newPlayer(name string, labels, bins int) *player {
	return &player{name: name, contest: newContest(labels, bins), duels: map[*player]*duel{}}
}

// add counts one answer. probabilities may be nil.
func (p *player) add(right truth, label int, number float64, probabilities []float64) {
	p.last = right.loss(label, number)
	p.rows++
	p.loss += p.last
	p.squares += p.last * p.last
	p.cases.add(right.caseID, p.last)
	far := right.number - p.center // Welford's way, which is exact for large numbers that differ little
	p.center += far / p.rows
	p.spread += far * (right.number - p.center)
	if right.label >= 0 && probabilities != nil {
		p.contest.add(right.label, probabilities)
	}
}

// mean returns how far off its numbers are on average, or how often its labels are wrong.
func (p *player) mean() float64 { return p.loss / p.rows }

// A duel compares one player with another, on the rows that both have answered.
type duel struct {
	rows, gains float64
	cases       caseSums // of its gains
}

// meet counts the newest row, which both have answered.
func (p *player) meet(other *player) {
	if p.duels[other] == nil {
		p.duels[other] = &duel{}
	}
	d, gain := p.duels[other], other.last-p.last
	d.rows++
	d.gains += gain
	d.cases.add(p.cases.id, gain)
}

// gain returns how much less its loss is than that of the other, on average.
func (p *player) gain(other *player) float64 { return p.duels[other].gains / p.duels[other].rows }

// lead returns by how many standard errors it is better than the other. For labels, that is McNemar's test, by cases.
func (p *player) lead(other *player) float64 {
	d := p.duels[other]
	if d == nil || d.cases.squares <= 0 {
		return 0
	}
	return d.gains / math.Sqrt(d.cases.squares)
}

func (b *Board) score(p *player) api.Score {
	s := api.Score{Name: p.name, Counted: int(p.rows)}
	effect := p.designEffect()
	if len(b.classes) > 0 {
		s.Correct = int(p.rows - p.loss)
		p.contest.addTo(&s, effect)
		return withAccuracy(s, effect)
	}
	if p.rows == 0 {
		return s
	}
	usual := p.mean()
	margin := z * math.Sqrt(effect*max(0, p.squares/p.rows-usual*usual)/max(1, p.rows-1))
	s.Number = &api.NumberScore{Error: usual, Low: max(0, usual-margin), High: usual + margin, RMSE: math.Sqrt(p.squares / p.rows)}
	if p.spread > 0 {
		s.Number.R2 = 1 - p.squares/p.spread
	}
	return s
}

// withAccuracy adds the accuracy, and where it most likely is.
func withAccuracy(s api.Score, designEffect float64) api.Score {
	if s.Counted == 0 {
		s.High = 1
		return s
	}
	s.Accuracy = float64(s.Correct) / float64(s.Counted)
	s.Low, s.High = wilson(s.Accuracy, float64(s.Counted)/designEffect)
	return s
}

// wilson returns Wilson's interval for a share of n rows.
func wilson(share, n float64) (low, high float64) {
	middle := (share + z*z/(2*n)) / (1 + z*z/n)
	margin := z / (1 + z*z/n) * math.Sqrt(share*(1-share)/n+z*z/(4*n*n))
	return max(0, middle-margin), min(1, middle+margin)
}
