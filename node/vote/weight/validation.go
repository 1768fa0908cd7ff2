package weight

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote"
)

// A ValidationSet holds rows with known targets, and every voter's ballot on them. The first voter is this node.
type ValidationSet []Row

// A Row is a validation row: its true target, and the votes on it.
type Row struct {
	Label          int           // index of the true label, or -1 in regression
	Number         float64       // the true value in regression
	Votes          []vote.Ballot // each voter's weighted ballot; an abstention if it has no valid vote
	Density        []float64     // per voter, its share of the training rows near this row, divided by its share of all rows
	Index          int           // position among the rows that users have labelled, or in this node's training table
	Case           int           // group ID as in GroupKFold, such as for one person's rows; 0 for an independent row
	Group          int           // for a training row of this node, the index of its cluster
	GroupMeanShift float64       // change in this node's predicted number when the row is replaced by its cluster's mean
}

// Ballots returns the votes without abstentions. The caller must not modify the result: it is r.Votes itself if nobody
// abstains, since copies would take half of a validation's memory.
func (r Row) Ballots() []vote.Ballot {
	for i := range r.Votes {
		if r.Votes[i].Abstain != "" {
			return vote.WithoutAbstentions(r.Votes)
		}
	}
	return r.Votes
}

// likelihoods scores each voter on each row from 0 to 1, or NaN if it abstains. The score is its probability for the true
// label. In regression it decays exponentially with the error, and is 0.5 at the median error of all votes.
func (e ValidationSet) likelihoods() [][]float64 {
	medianError := e.medianError()
	likelihoods := make([][]float64, len(e))
	for k, row := range e {
		for _, b := range row.Votes {
			switch {
			case b.Abstain != "":
				likelihoods[k] = append(likelihoods[k], math.NaN())
			case row.Label < 0:
				likelihoods[k] = append(likelihoods[k], math.Exp2(-math.Abs(b.Number-row.Number)/medianError))
			default:
				likelihoods[k] = append(likelihoods[k], b.ForPooling()[row.Label])
			}
		}
	}
	return likelihoods
}

func (e ValidationSet) medianError() float64 {
	errors := []float64{0}
	for _, row := range e {
		for _, b := range row.Ballots() {
			errors = append(errors, math.Abs(b.Number-row.Number))
		}
	}
	slices.Sort(errors)
	return max(errors[len(errors)/2], tiny)
}

// FitWeights returns a multiplier for each voter's weight; their mean is 1. It fits them like the weights of a mixture
// model, by expectation-maximisation (EM). A voter's multiplier rises if its share of the probability that the team
// gives to the true targets is larger than its share of the weight.
func (e ValidationSet) FitWeights(voters int) []float64 {
	const steps = 200
	learned := slices.Repeat([]float64{1}, voters)
	rows := e.castVotes()
	for range steps {
		earned := slices.Repeat([]float64{learnedPriorRows}, voters)
		promised := slices.Clone(earned)
		for _, votes := range rows {
			accumulate(votes, learned, earned, promised)
		}
		floats.Div(earned, promised)
		if slices.Equal(earned, learned) { // further steps would change nothing
			break
		}
		learned = earned
	}
	mean := 0.0
	for _, x := range learned {
		mean += x / float64(voters)
	}
	for j := range learned {
		learned[j] /= mean
	}
	return learned
}

// A castVote has what FitWeights needs of one ballot.
type castVote struct {
	voter              int
	weight, likelihood float64
}

// castVotes returns the votes on each row, without abstentions.
func (e ValidationSet) castVotes() [][]castVote {
	rows := make([][]castVote, len(e))
	for k, likelihoods := range e.likelihoods() {
		rows[k] = make([]castVote, 0, len(likelihoods))
		for j, x := range likelihoods {
			if !math.IsNaN(x) {
				rows[k] = append(rows[k], castVote{j, e[k].Votes[j].Weight, max(x, minProbability)})
			}
		}
	}
	return rows
}

// accumulate is the expectation step of FitWeights for one row. earned[j] gets voter j's share of the true target's
// likelihood. promised[j] gets its share of the weight divided by learned[j], so that earned[j]/promised[j] is the new
// learned weight.
func accumulate(votes []castVote, learned, earned, promised []float64) {
	credit, weight := 0.0, 0.0
	for _, v := range votes {
		credit += learned[v.voter] * v.weight * v.likelihood
		weight += learned[v.voter] * v.weight
	}
	for _, v := range votes {
		earned[v.voter] += learned[v.voter] * v.weight * v.likelihood / credit
		promised[v.voter] += v.weight / weight
	}
}

// Credit rates each voter in each cluster of this node's rows, by its mean likelihood of the true targets. For smoothing,
// the voter's overall mean counts as one more row in each cluster. A voter that never votes gets nil.
func (e ValidationSet) Credit(voters, groups int) [][]float64 {
	credit, likelihoods := make([][]float64, voters), e.likelihoods()
	for j := range credit {
		sums, rows, sum, all := make([]float64, groups), make([]float64, groups), 0.0, 0.0
		for k, row := range e {
			if x := likelihoods[k][j]; !math.IsNaN(x) {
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

// EnsemblePredictions returns the ensemble's prediction for each row.
func (e ValidationSet) EnsemblePredictions(f Formula) []vote.Result {
	answers := make([]vote.Result, len(e))
	for k, row := range e {
		answers[k] = f.Ensemble(row.Ballots())
	}
	return answers
}

// FitPower returns the Formula.Power with the lowest log loss on e (temperature scaling). With few rows, a penalty keeps the
// result near DefaultPower.
func (e ValidationSet) FitPower(labels int, skew float64) float64 {
	answers := e.EnsemblePredictions(Formula{Labels: labels, Power: DefaultPower, Skew: skew})
	best, minLoss := DefaultPower, math.Inf(1)
	for step := -15.0; step <= 15; step++ {
		change := math.Pow(1.05, step)
		loss := powerPenalty * math.Log(change) * math.Log(change)
		for k := 0; k < len(e) && labels > 0; k++ {
			shares := slices.Clone(answers[k].Shares)
			sharpen(shares, change)
			loss -= math.Log(max(shares[e[k].Label], minProbability))
		}
		if loss < minLoss {
			best, minLoss = DefaultPower*change, loss
		}
	}
	return best
}
