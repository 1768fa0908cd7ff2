package algorithms

import "math"

// sums holds the total gradient and hessian of a set of rows.
type sums struct {
	gradient, hessian float64
}

func (s *sums) add(t sums) {
	s.gradient += t.gradient
	s.hessian += t.hessian
}

func (s sums) minus(t sums) sums { return sums{s.gradient - t.gradient, s.hessian - t.hessian} }

// value returns what a leaf with these rows should add to their scores: one Newton step, with the L2 penalty ridge.
func (s sums) value(ridge float64) float64 { return s.gradient / (s.hessian + ridge) }

// gain measures how much the loss falls if these rows form a leaf.
func (s sums) gain(ridge float64) float64 { return s.gradient * s.value(ridge) }

// packedSums packs sums into one fixed-point integer: the gradient in the upper 32 bits, the hessian in the lower 32. One
// addition then adds both.
type packedSums int64

// fixedPoint is the unit of packedSums: the real gradient and hessian are the packed integers times these two values.
type fixedPoint sums

// newFixedPoint returns the finest scale at which the total of all rows still fits into packedSums.
func newFixedPoint(rows []sums) fixedPoint {
	all := sums{1e-30, 1e-30} // not 0, because pack divides by it
	for _, r := range rows {
		all.add(sums{math.Abs(r.gradient), r.hessian})
	}
	return fixedPoint{all.gradient / (1 << 30), all.hessian / (1 << 30)}
}

// pack converts the sums of row i to fixed point. It rounds up for some i and down for others (dithering). Otherwise many
// tiny values would all round to 0, and their total would be lost.
func (u fixedPoint) pack(i int, s sums) packedSums {
	at := float64(i) * math.Phi
	up := at - math.Floor(at) // spread evenly from 0 to 1
	return packedSums(math.Floor(s.gradient/u.gradient+up))<<32 + packedSums(math.Floor(s.hessian/u.hessian+up))
}

func (u fixedPoint) unpack(p packedSums) sums {
	return sums{float64(p>>32) * u.gradient, float64(int32(p)) * u.hessian}
}

// histogram has the sums of the rows in each bin of a column. Its methods touch only the used bins, which come first,
// and that of missing values.
type histogram [256]packedSums

func (h *histogram) reset(used int) {
	clear(h[:used])
	h[missing] = 0
}

// fill adds up the rows of a leaf, bin by bin. Boosting spends most of its time here. It must not be inlined: inside its
// caller, the loop would have too few CPU registers.
//
//go:noinline
func (h *histogram) fill(bins []uint8, rows []boostRow) {
	for _, r := range rows {
		h[bins[r.row]] += r.sums
	}
}

// subtract takes away the rows of part.
func (h *histogram) subtract(part *histogram, used int) {
	for b, s := range part[:used] {
		h[b] -= s
	}
	h[missing] -= part[missing]
}
