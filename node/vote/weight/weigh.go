// Package weight decides how much each vote counts. It knows no network and no clock.
//
//	weight = knows x credit² x could read x trust
//	team   = the weighted mean of the probabilities, made surer by a power; of numbers, that of the middle fifth
//	answer = part x own vote + (1 - part) x team
//
// If teammates have proven themselves on the same table, the own vote is the weighted mean of theirs and this node's.
//
// These are all factors of a weight:
//
//	knows       its share of the rows near this one, and for a sixth of all rows. Without groups, only of all: [Space]
//	credit      how right its lent model is on the teammates' rows near this one; the same for all if none lends
//	could read  which part of what its model needs is in the row: [Needs]
//	trust       what it has earned on labelled rows and on a shared table: [Exam.Trust], [Exam.Stack]. It is Hardly
//	            if it has a leak, if its labels are mixed up, and unless the answer is for anyone, if they are other codes
//
// An [Exam] also gives the own part and the interval. A [Formula] makes one answer of the votes. constants.go has each
// constant, with what was measured. Package vote has the ballots, and package similarity makes a Space of the members' cards.
package weight

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote"
)

// A Formula has what counting needs to know beyond the ballots.
type Formula struct {
	Labels int     // how many the team has; 0 if it predicts a number
	Power  float64 // makes the answer of independent members surer, see Exam.Power; 0 leaves their mean as it is
	Skew   float64 // of the labels: see [Skew]
	Off    float64 // how far the team's numbers are off at most, in 9 of 10 cases; 0: as the ballots say
	Width  float64 // from the least to the greatest number that the members have learnt from; 0 if nobody knows

	Part    float64 // the own part; see Exam.OwnPart
	Spread  Spread  // of the numbers for own rows
	Blurred bool    // both come from the means of groups
	ForMe   bool    // the row is said to be an own one, so the own part does not fade for labels of others
}

// Team returns the answer for anyone's row.
func (f Formula) Team(ballots []vote.Ballot) vote.Result {
	weights, _ := vote.Weights(ballots)
	switch {
	case len(ballots) == 0:
		return vote.Result{Label: -1, Shares: make([]float64, f.Labels)}
	case f.Labels == 0:
		return f.number(ballots, weights, middleFifth(pooled(ballots, weights), weights), 0)
	}
	r := vote.Winner(ballots, weights, f.mean(ballots, weights))
	f.Sharpen(r.Shares, ballots, weights)
	return r
}

// Answer returns the answer for the node that is asked. team is what Team makes of the same ballots.
func (f Formula) Answer(ballots []vote.Ballot, team vote.Result) vote.Result {
	if slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Coded }) {
		ballots = withoutCoded(ballots)
		team = f.Team(ballots)
	}
	own := slices.IndexFunc(ballots, func(b vote.Ballot) bool { return b.Mine > 0 })
	if own < 0 {
		return team
	}
	mine := ballots[own].Mine
	if !f.ForMe {
		mine *= seen(ballots[own], team)
	}
	part, side := mine*f.Part, ownSide(ballots, own)
	var r vote.Result
	if f.Labels == 0 {
		if f.Blurred {
			part = max(part, mine*leastPart(ballots[own], team))
		}
		weights, _ := vote.Weights(ballots)
		r = f.number(ballots, lean(weights, side, part), lean(team.Weights, side, part), mine)
	} else {
		shares := floats.ScaleTo(make([]float64, f.Labels), 1-part, team.Shares)
		for i, b := range ballots {
			floats.AddScaled(shares, part*side[i], b.Probabilities)
		}
		r = vote.Winner(ballots, lean(team.Weights, side, part), shares)
	}
	r.Own = part
	return r
}

// leastPart returns the own part that keeps a number within reach of the own vote. Mostly it is 0. Means hide the
// rare rows on which the team is very wrong. These often have large numbers, so the reach does not grow with them.
func leastPart(own vote.Ballot, team vote.Result) float64 {
	limit, apart := reach*(cmp.Or(own.Usual, own.Off)+own.Beyond), math.Abs(team.Number-own.Number)
	if own.Off == 0 || apart <= limit {
		return 0
	}
	return 1 - limit/apart
}

func withoutCoded(ballots []vote.Ballot) []vote.Ballot {
	ballots = slices.Clone(ballots)
	for i := range ballots {
		if ballots[i].Coded {
			ballots[i].Weight *= Hardly
		}
	}
	return ballots
}

// ownSide returns how the own part is shared out: all of it goes to the own ballot, or by weight to those of its pool.
// Else one poor teammate with other rows would also silence the good ones with the same rows.
func ownSide(ballots []vote.Ballot, own int) []float64 {
	side := make([]float64, len(ballots))
	for i, b := range ballots {
		if i == own || b.Pool != 0 && b.Pool == ballots[own].Pool {
			side[i] = max(b.Weight, tiny)
		}
	}
	floats.Scale(1/floats.Sum(side), side)
	return side
}

// lean returns weights in which one side has a part of all for itself.
func lean(weights, side []float64, part float64) []float64 {
	leaning := floats.ScaleTo(make([]float64, len(weights)), 1-part, weights)
	floats.AddScaled(leaning, part, side)
	return leaning
}

// seen says how far the team's answer is about labels that a member has seen, from 0 to 1.
func seen(b vote.Ballot, team vote.Result) float64 {
	unseen := 0.0
	for _, l := range b.Unseen {
		unseen += team.Shares[l]
	}
	return min(max((unseenMuch-unseen)/(unseenMuch-unseenLittle), 0), 1)
}

// mean returns the weighted mean of the probabilities. Who has never seen a label cannot rule it out: most of its
// vote leaves as much room for such labels as all members together give them.
func (f Formula) mean(ballots []vote.Ballot, weights []float64) []float64 {
	together := make([]float64, f.Labels)
	for i, b := range ballots {
		floats.AddScaled(together, weights[i], b.Probabilities)
	}
	shares := slices.Clone(together)
	for i, b := range ballots {
		room := 0.0
		for _, l := range b.Unseen {
			room += openMind * together[l]
			shares[l] += weights[i] * openMind * together[l]
		}
		floats.AddScaled(shares, -weights[i]*room, b.Probabilities)
	}
	return shares
}

// power returns how much surer than their mean some ballots are together. Members with the same rows are no
// independent witnesses, so UsualPower only counts for the pairs of ballots that come from different tables. And it
// counts less where a label is rare: it would push every answer towards the common one.
func (f Formula) power(ballots []vote.Ballot, weights []float64) float64 {
	pairs := 1 - floats.Dot(weights, weights)
	if pairs <= 0 || f.Power == 0 { // a single model is as sure as it should be
		return 1
	}
	same := 0.0
	for i, a := range ballots {
		for j := 0; j < i && a.Table != 0; j++ {
			if ballots[j].Table == a.Table {
				same += 2 * weights[i] * weights[j]
			}
		}
	}
	usual := 1 + (UsualPower-1)*(1-f.Skew)
	return f.Power / UsualPower * math.Pow(usual, 1-min(same/pairs, 1))
}

// Skew says how unequal the labels of some rows are: 0 if all have the same share, and near 1 if one has nearly all rows.
// It is 1 minus the square of their Gini impurity, as a part of the greatest one. It has two digits.
func Skew(y []int, labels int) float64 {
	if labels < 2 {
		return 0
	}
	shares := make([]float64, labels)
	for _, l := range y {
		shares[l] += 1 / float64(len(y))
	}
	even := (1 - floats.Dot(shares, shares)) / (1 - 1/float64(labels))
	return math.Round(100*(1-even*even)) / 100
}

// Sharpen makes the mean shares of some ballots as sure as these are together.
func (f Formula) Sharpen(shares []float64, ballots []vote.Ballot, weights []float64) {
	sharpen(shares, f.power(ballots, weights))
}

// sharpen makes shares surer, with a power above 1, or less sure. Their order stays the same.
func sharpen(shares []float64, power float64) {
	for l, share := range shares {
		shares[l] = math.Pow(max(share, 0), power)
	}
	floats.Scale(1/max(floats.Sum(shares), tiny), shares)
}

const tiny = 1e-100 // in place of 0, to divide by
