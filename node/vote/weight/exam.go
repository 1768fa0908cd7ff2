package weight

import (
	"math"
	"slices"

	"caucus/node/vote"
)

// An Exam is rows with known answers, and what each voter says about them. The first voter is the node itself.
type Exam []Row

// A Row is one row of an exam.
type Row struct {
	Label  int           // the right answer, or -1 if that is a number
	Number float64       // the right number
	Votes  []vote.Ballot // of each voter, with its weight; who has no vote that counts abstains
	Near   []float64     // as in Place
	Index  int           // among the labelled rows, or in the own table
	Case   int           // the same for copies, and for the rows of one person; 0 if no other row belongs to it
	Group  int           // of an own row: the group that it belongs to
	Blur   float64       // if all got the mean of that group: how far this has moved the own number
}

// Ballots returns the votes that count. The caller must not change them: mostly they are no copy, since that would be
// half of the memory that an exam takes.
func (r Row) Ballots() []vote.Ballot {
	for i := range r.Votes {
		if r.Votes[i].Abstain != "" {
			return vote.Cast(r.Votes)
		}
	}
	return r.Votes
}

// right says for each row how right each voter is, from 0 to 1, or NaN if it abstains. That is its probability of the
// right label. A number is half right if it is as far off as the middle one of all.
func (e Exam) right() [][]float64 {
	usual := e.usualError()
	right := make([][]float64, len(e))
	for k, row := range e {
		for _, b := range row.Votes {
			switch {
			case b.Abstain != "":
				right[k] = append(right[k], math.NaN())
			case row.Label < 0:
				right[k] = append(right[k], math.Exp2(-math.Abs(b.Number-row.Number)/usual))
			default:
				right[k] = append(right[k], b.Probabilities[row.Label])
			}
		}
	}
	return right
}

func (e Exam) usualError() float64 {
	errors := []float64{0}
	for _, row := range e {
		for _, b := range row.Ballots() {
			errors = append(errors, math.Abs(b.Number-row.Number))
		}
	}
	slices.Sort(errors)
	return max(errors[len(errors)/2], tiny)
}

// Trust finds how much more or less each voter earned than it promised; 1 is the mean. In each row, the credit for
// the right answer is divided among those who were right, and who has more weight promises a larger part. These are
// the weights of a mixture, found by expectation-maximisation.
func (e Exam) Trust(voters int) []float64 {
	const steps = 200
	trust, right := slices.Repeat([]float64{1}, voters), e.right()
	for range steps {
		earned := slices.Repeat([]float64{imagined}, voters)
		promised := slices.Clone(earned)
		for k, row := range e {
			row.earn(trust, right[k], earned, promised)
		}
		for j := range trust {
			trust[j] = earned[j] / promised[j]
		}
	}
	mean := 0.0
	for _, x := range trust {
		mean += x / float64(voters)
	}
	for j := range trust {
		trust[j] /= mean
	}
	return trust
}

// earn adds what each voter earns and promises with one row.
func (r Row) earn(trust, right, earned, promised []float64) {
	credit, weight := 0.0, 0.0
	for j, x := range right {
		if !math.IsNaN(x) {
			credit += trust[j] * r.Votes[j].Weight * max(x, leastProbability)
			weight += trust[j] * r.Votes[j].Weight
		}
	}
	for j, x := range right {
		if !math.IsNaN(x) {
			earned[j] += trust[j] * r.Votes[j].Weight * max(x, leastProbability) / credit
			promised[j] += r.Votes[j].Weight / weight
		}
	}
}

// Credit returns how right each voter is in each group of the own rows, or nil for who never votes. The mean of all
// rows counts as one more row in each group.
func (e Exam) Credit(voters, groups int) [][]float64 {
	credit, right := make([][]float64, voters), e.right()
	for j := range credit {
		sums, rows, sum, all := make([]float64, groups), make([]float64, groups), 0.0, 0.0
		for k, row := range e {
			if x := right[k][j]; !math.IsNaN(x) {
				sums[row.Group] += x
				rows[row.Group]++
				sum += x
				all++
			}
		}
		for g := 0; g < groups && all > 0; g++ {
			credit[j] = append(credit[j], math.Round(1000*(sums[g]+sum/all)/(rows[g]+1))/1000)
		}
	}
	return credit
}

// Answers returns the team's answer for each row.
func (e Exam) Answers(f Formula) []vote.Result {
	answers := make([]vote.Result, len(e))
	for k, row := range e {
		answers[k] = f.Team(row.Ballots())
	}
	return answers
}

// Power finds how to sharpen the team's answers, so that they are right in 80 % of the rows for which they say 80 %.
func (e Exam) Power(labels int, skew float64) float64 {
	answers := e.Answers(Formula{Labels: labels, Power: UsualPower, Skew: skew})
	best, least := UsualPower, math.Inf(1)
	for step := -15.0; step <= 15; step++ {
		change := math.Pow(1.05, step)
		loss := caution * math.Log(change) * math.Log(change)
		for k := 0; k < len(e) && labels > 0; k++ {
			shares := slices.Clone(answers[k].Shares)
			sharpen(shares, change)
			loss -= math.Log(max(shares[e[k].Label], leastProbability))
		}
		if loss < least {
			best, least = UsualPower*change, loss
		}
	}
	return best
}
