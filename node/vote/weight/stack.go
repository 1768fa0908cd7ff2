package weight

import (
	"slices"

	"gonum.org/v1/gonum/floats"
)

// Stack shares out the trust of some voters anew, so that the weighted mean of their votes has the least squared error.
// Their sum stays the same. That is stacking, with a ridge penalty towards the given trust. It takes the rows on which
// all of these voters vote, and changes nothing if there are too few.
//
// Exam.Trust alone is slow to leave equal weights: on 150 rows, it has up to 1.22 times the error of stacking.
func (e Exam) Stack(trust []float64, voters []int) {
	products, rows := e.errorProducts(voters)
	if rows < LeastRows || len(voters) < 2 {
		return
	}
	prior, leastError := make([]float64, len(voters)), products[0][0]
	for i, j := range voters {
		prior[i], leastError = trust[j], min(leastError, products[i][i])
	}
	total := floats.Sum(prior)
	floats.Scale(1/total, prior)
	penalty := max(stackPriorRows*leastError/float64(rows), tiny)
	for i, share := range minimizeOnSimplex(products, prior, penalty) {
		trust[voters[i]] = total * max((1-stackKept)*share+stackKept*prior[i], stackLeast/float64(len(voters)))
	}
}

// errorProducts returns the sums of the products of the errors of each two voters, and of how many rows they are.
func (e Exam) errorProducts(voters []int) (products [][]float64, rows int) {
	errors := make([][]float64, len(voters))
	for _, row := range e {
		if slices.ContainsFunc(voters, func(j int) bool { return row.Votes[j].Abstain != "" }) {
			continue
		}
		rows++
		for i, j := range voters {
			errors[i] = append(errors[i], row.misses(row.Votes[j].Probabilities, row.Votes[j].Number)...)
		}
	}
	for _, a := range errors {
		line := make([]float64, len(voters))
		for i, b := range errors {
			line[i] = floats.Dot(a, b)
		}
		products = append(products, line)
	}
	return products, rows
}

// minimizeOnSimplex returns the shares w for which w·products·w + penalty·|w - prior|² is least. Each step moves weight
// from the voter with the highest gradient to the one with the lowest, as far as that helps.
func minimizeOnSimplex(products [][]float64, prior []float64, penalty float64) []float64 {
	const mostSteps = 1000
	shares, gradient := slices.Clone(prior), make([]float64, len(prior))
	for range mostSteps {
		from := floats.MaxIdx(shares)
		for i := range gradient {
			gradient[i] = floats.Dot(products[i], shares) + penalty*(shares[i]-prior[i])
		}
		for i, share := range shares {
			if share > 0 && gradient[i] > gradient[from] {
				from = i
			}
		}
		to := floats.MinIdx(gradient)
		curvature := max(products[from][from]+products[to][to]-2*products[from][to], 0) + 2*penalty
		step := min((gradient[from]-gradient[to])/curvature, shares[from])
		if !(step > 0) { // also if an error was so large that its square is infinite
			break
		}
		shares[from] -= step
		shares[to] += step
	}
	return shares
}
