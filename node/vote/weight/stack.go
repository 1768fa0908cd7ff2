package weight

import (
	"slices"

	"gonum.org/v1/gonum/floats"
)

// Stack redistributes the given voters' weights, learned[j], to minimise the squared error of their weighted mean. The
// total stays the same. This is stacking, with a ridge penalty towards the old weights. It uses the rows on which all
// these voters vote, and changes nothing if there are too few.
//
// FitWeights alone stays too close to equal weights: on 150 rows, its error is up to 1.22 times that of stacking.
func (e ValidationSet) Stack(learned []float64, voters []int) {
	products, rows := e.errorProducts(voters)
	if rows < MinRows || len(voters) < 2 {
		return
	}
	prior, minError := make([]float64, len(voters)), products[0][0]
	for i, j := range voters {
		prior[i], minError = learned[j], min(minError, products[i][i])
	}
	total := floats.Sum(prior)
	floats.Scale(1/total, prior)
	penalty := max(stackPriorRows*minError/float64(rows), tiny)
	for i, share := range minimizeOnSimplex(products, prior, penalty) {
		learned[voters[i]] = total * max((1-stackPriorShare)*share+stackPriorShare*prior[i], stackMinShare/float64(len(voters)))
	}
}

// errorProducts returns the dot product of the residuals of each pair of voters (a Gram matrix). It uses only the rows on
// which all of them voted, and returns their number too.
func (e ValidationSet) errorProducts(voters []int) (products [][]float64, rows int) {
	errors := make([][]float64, len(voters))
	for _, row := range e {
		if slices.ContainsFunc(voters, func(j int) bool { return row.Votes[j].Abstain != "" }) {
			continue
		}
		rows++
		for i, j := range voters {
			errors[i] = append(errors[i], row.residuals(row.Votes[j].ForPooling(), row.Votes[j].Number)...)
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
	const maxSteps = 1000
	shares, gradient := slices.Clone(prior), make([]float64, len(prior))
	for range maxSteps {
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
		if !(step > 0) { // the negated test also stops on NaN, after a squared error has overflowed
			break
		}
		shares[from] -= step
		shares[to] += step
	}
	return shares
}
