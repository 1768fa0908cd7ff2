package weight

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/vote"
)

// pooled replaces the predictions of members with the same training table (equal PoolID) by their weighted mean, so that the
// trimmed mean treats them as one vote. Trimming guards against a member with another unit or poor accuracy, but these
// members have the same unit, and their accuracy has been measured.
func pooled(ballots []vote.Ballot, weights []float64) []vote.Ballot {
	if !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.PoolID != 0 }) {
		return ballots
	}
	means, totals := map[int]float64{}, map[int]float64{}
	for i, b := range ballots {
		if totals[b.PoolID] += weights[i]; weights[i] > 0 { // unlike sum/total, a running mean of equal votes has no rounding error
			means[b.PoolID] += (b.Number - means[b.PoolID]) * (weights[i] / totals[b.PoolID])
		}
	}
	ballots = slices.Clone(ballots)
	for i, b := range ballots {
		if b.PoolID != 0 && totals[b.PoolID] > 0 {
			ballots[i].Number = means[b.PoolID]
		}
	}
	return ballots
}

// trimmedWeights returns each ballot's weight in a trimmed mean that keeps the middle fifth of the total weight, so that
// one outlier hardly matters. Ballots with equal numbers are trimmed together.
func trimmedWeights(ballots []vote.Ballot, weights []float64) []float64 {
	order := make([]int, len(ballots))
	for i := range order {
		order[i] = i
	}
	slices.SortFunc(order, func(i, j int) int { return cmp.Compare(ballots[i].Number, ballots[j].Number) })
	parts, below := make([]float64, len(ballots)), 0.0
	for len(order) > 0 {
		n, equal := 0, 0.0
		for ; n < len(order) && ballots[order[n]].Number == ballots[order[0]].Number; n++ {
			equal += weights[order[n]]
		}
		inside := max(0, min(below+equal, 1-trimShare)-max(below, trimShare))
		for _, i := range order[:n] {
			parts[i] = inside * weights[i] / max(equal, tiny)
		}
		order, below = order[n:], below+equal
	}
	floats.Scale(1/floats.Sum(parts), parts)
	return parts
}

// number returns the regression result. The predicted number is the ballots' mean weighted by parts, the weights after
// trimming. The margin and the agreement use weights, those before trimming. As ownRowScore goes from 0 to 1, the margin
// moves to f.Spread, which was measured on this node's rows.
func (f Formula) number(ballots []vote.Ballot, weights, parts []float64, ownRowScore float64) vote.Result {
	first := ballots[floats.MaxIdx(parts)].Number
	r, known := vote.Result{Number: first, Weights: parts, Untrimmed: weights}, 0.0
	for i, b := range ballots {
		r.Number += parts[i] * (b.Number - first) // sum offsets, so that equal votes give exactly that number
		if b.Margin > 0 && weights[i] > 0 {
			known += weights[i]
			r.Margin += (b.Margin - r.Margin) * weights[i] / known
		}
	}
	if known < influentialShare { // the errors of these voters say little about the result
		r.Margin = 0
	}
	if f.Margin > 0 && len(ballots) > 1 {
		r.Margin = f.Margin
	}
	if off := f.Spread.At(r.Number); off > 0 && ownRowScore > 0 {
		r.Margin = ownRowScore*off + (1-ownRowScore)*cmp.Or(r.Margin, off)
	}
	if r.Margin == 0 && f.SelfWeight < influentialShare && !f.IsFixed { // Spread was measured with about these weights
		r.Margin = f.Spread.At(r.Number)
	}
	f.setAgreement(&r, ballots, weights)
	if r.Margin > 0 {
		r.Margin = widen(r, ballots)
	}
	if vote.IsSoleCustom(ballots) {
		r.Number = ballots[0].Predicted()
	}
	return r
}

// Without returns the formula for ballots beside which some weight is missing. If that is influential, the margins that were
// measured for the whole team do not hold, and those of the ballots apply.
func (f Formula) Without(missing float64, ballots []vote.Ballot) Formula {
	total := missing
	for _, b := range ballots {
		total += b.Weight
	}
	if missing > influentialShare*total {
		return f.unmeasured()
	}
	return f
}

// unmeasured drops the margins that were measured with the weights of api.Auto, for a prediction with other weights.
func (f Formula) unmeasured() Formula {
	f.Margin, f.Spread = 0, ml.Spread{}
	return f
}

// setAgreement sets r.Unanimous, r.Close and r.Agreement. Agreement falls from 1 for equal votes to 0 at a mean deviation
// of twice the margin. An unknown margin is replaced by a tenth of the target's range, or of the number.
func (f Formula) setAgreement(r *vote.Result, ballots []vote.Ballot, weights []float64) {
	apart, far := 0.0, cmp.Or(r.Margin, f.TargetRange/10, math.Abs(r.Number)/10, tiny)
	low, high := r.Number, r.Number
	for i, b := range ballots {
		apart += weights[i] * math.Abs(b.Number-r.Number)
		low, high = min(low, b.Number), max(high, b.Number)
	}
	r.Unanimous = max(high-r.Number, r.Number-low) <= far
	r.Close = high-low <= far/2 // the typical error is about half of the 90% margin
	r.Agreement = max(0, 1-apart/(2*far))
}

// widen returns r's margin, enlarged to cover every influential vote, plus the voters' extra margin for extrapolating.
func widen(r vote.Result, ballots []vote.Ballot) float64 {
	beyond := 0.0
	for i, b := range ballots {
		beyond += r.Weights[i] * b.ExtraMargin
		if r.Weights[i] >= influentialShare {
			r.Margin = max(r.Margin, math.Abs(b.Number-r.Number))
		}
	}
	return r.Margin + beyond
}
