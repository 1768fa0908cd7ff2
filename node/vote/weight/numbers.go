package weight

import (
	"cmp"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/node/vote"
)

// pooled returns the ballots with one number for all in a pool: their weighted mean. They have the same table, so
// none of them has another unit, and an exam has shown how far to trust each.
func pooled(ballots []vote.Ballot, weights []float64) []vote.Ballot {
	if !slices.ContainsFunc(ballots, func(b vote.Ballot) bool { return b.Pool != 0 }) {
		return ballots
	}
	means, totals := map[int]float64{}, map[int]float64{}
	for i, b := range ballots {
		if totals[b.Pool] += weights[i]; weights[i] > 0 { // equal numbers must stay as they are: see middleFifth
			means[b.Pool] += (b.Number - means[b.Pool]) * (weights[i] / totals[b.Pool])
		}
	}
	ballots = slices.Clone(ballots)
	for i, b := range ballots {
		if b.Pool != 0 && totals[b.Pool] > 0 {
			ballots[i].Number = means[b.Pool]
		}
	}
	return ballots
}

// middleFifth returns which part of the middle fifth of all weight each ballot has. So it hardly matters how wrong a
// single member is. Equal numbers share their part.
func middleFifth(ballots []vote.Ballot, weights []float64) []float64 {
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
		inside := max(0, min(below+equal, 1-outside)-max(below, outside))
		for _, i := range order[:n] {
			parts[i] = inside * weights[i] / max(equal, tiny)
		}
		order, below = order[n:], below+equal
	}
	floats.Scale(1/floats.Sum(parts), parts)
	return parts
}

// number returns the joint number, of which each ballot is a part. The interval and the agreement go by the weights.
// mine says how far the row is an own one.
func (f Formula) number(ballots []vote.Ballot, weights, parts []float64, mine float64) vote.Result {
	first := ballots[floats.MaxIdx(parts)].Number
	r, known := vote.Result{Number: first, Weights: parts}, 0.0
	for i, b := range ballots {
		r.Number += parts[i] * (b.Number - first) // so equal numbers stay as they are
		if b.Off > 0 && weights[i] > 0 {
			known += weights[i]
			r.Off += (b.Off - r.Off) * weights[i] / known
		}
	}
	if f.Off > 0 && len(ballots) > 1 {
		r.Off = f.Off
	}
	if off := f.Spread.At(r.Number); off > 0 && mine > 0 {
		r.Off = mine*off + (1-mine)*cmp.Or(r.Off, off)
	}
	f.agree(&r, ballots, weights)
	if r.Off > 0 {
		r.Off = widen(r, ballots)
	}
	return r
}

// agree says how far the members agree on the number: 1 if all say the same. At 0 they are, on average, twice
// as far from it as the true number in 9 of 10 cases. If nobody knows that, a tenth of the width is far, or of the
// number.
func (f Formula) agree(r *vote.Result, ballots []vote.Ballot, weights []float64) {
	apart, far := 0.0, cmp.Or(r.Off, f.Width/10, math.Abs(r.Number)/10, tiny)
	low, high := r.Number, r.Number
	for i, b := range ballots {
		apart += weights[i] * math.Abs(b.Number-r.Number)
		low, high = min(low, b.Number), max(high, b.Number)
	}
	r.Unanimous = max(high-r.Number, r.Number-low) <= far
	r.Close = high-low <= far/2 // the usual error is about half of that in 9 of 10 cases
	r.Agreement = max(0, 1-apart/(2*far))
}

// widen returns an interval that has each vote that matters in it, and is wider where they have no such rows.
func widen(r vote.Result, ballots []vote.Ballot) float64 {
	beyond := 0.0
	for i, b := range ballots {
		beyond += r.Weights[i] * b.Beyond
		if r.Weights[i] >= matters {
			r.Off = max(r.Off, math.Abs(b.Number-r.Number))
		}
	}
	return r.Off + beyond
}

// A Spread says how far off a number is at most, in 9 of 10 own rows.
type Spread = ml.Spread

// NewSpread measures it from the errors of some numbers.
func NewSpread(numbers, errors []float64) Spread { return ml.NewSpread(numbers, errors) }
