package algorithms

import "math"

// sums are those of the gradients and hessians of some rows.
type sums struct {
	gradient, hessian float64
}

func (s *sums) add(t sums) {
	s.gradient += t.gradient
	s.hessian += t.hessian
}

func (s sums) minus(t sums) sums { return sums{s.gradient - t.gradient, s.hessian - t.hessian} }

// value is what a leaf should add to the scores of these rows.
func (s sums) value(ridge float64) float64 { return s.gradient / (s.hessian + ridge) }

// gain is how much better the scores get by that.
func (s sums) gain(ridge float64) float64 { return s.gradient * s.value(ridge) }

// pair is sums as whole numbers in one: the gradient in the upper 32 bits, the hessian in the lower ones.
// So one addition adds both.
type pair int64

// unit says what 1 stands for in a pair.
type unit sums

// newUnit returns the smallest unit with which the sums of all rows still fit into a pair.
func newUnit(rows []sums) unit {
	all := sums{1e-30, 1e-30} // not 0, because pack divides by it
	for _, r := range rows {
		all.add(sums{math.Abs(r.gradient), r.hessian})
	}
	return unit{all.gradient / (1 << 30), all.hessian / (1 << 30)}
}

// pack makes whole numbers of the sums of row i. Some rows are rounded up and some down, so that many small values
// together still have the right sum.
func (u unit) pack(i int, s sums) pair {
	at := float64(i) * math.Phi
	up := at - math.Floor(at) // spread evenly from 0 to 1
	return pair(math.Floor(s.gradient/u.gradient+up))<<32 + pair(math.Floor(s.hessian/u.hessian+up))
}

func (u unit) unpack(p pair) sums {
	return sums{float64(p>>32) * u.gradient, float64(int32(p)) * u.hessian}
}

// histogram has the sums of the rows in each bin of a column.
type histogram [256]pair

// fill adds up the rows of a leaf. Boosting spends most of its time here. If this were inlined, the
// loop would have too few registers.
//
//go:noinline
func (h *histogram) fill(bins []uint8, rows []boostRow) {
	*h = histogram{}
	for _, r := range rows {
		h[bins[r.row]] += r.sums
	}
}
