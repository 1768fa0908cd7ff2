package algorithms

import (
	"math"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"
)

// packed stores quantised points, as a fast filter for the candidates of a nearest-neighbour search.
//
// For a stored point a and a query b, |a-b|² = |a|² + |b|² - 2ab. Each a gets an extra column with |a|², and b gets a
// constant there, so one dot product tells how near they are.
//
// Values are rounded to integers so small that a dot product fits into 18 bits. A float64 holds integers of 54 bits, with the
// sign. So three points share each float64, side by side, and one multiplication does the work of three.
type packed struct {
	points   int
	centroid []float64      // centroid of the points, used as the origin
	radius   float64        // largest distance of a point from the centroid
	bits     int            // bits per point in a float64: 18 if three points share it, 27 if two do, or 54
	unit     float64        // quantisation step
	off      float64        // largest rounding error of a point, in quantisation steps
	numbers  blas64.General // point i is in row i%Rows, shifted left by i/Rows*bits
}

// newPacked packs the given rows of the row-major matrix x. If squares is true, it also stores each value's square, which
// packed.near needs for queries with missing values.
func newPacked(x []float64, width int, rows []ranked, squares bool) *packed {
	p := &packed{points: len(rows), centroid: make([]float64, width), radius: 1e-100, bits: 18}
	for _, r := range rows {
		floats.AddScaled(p.centroid, 1/float64(len(rows)), r.point(x, width))
	}
	meanSquare := 0.0
	for _, r := range rows {
		far := floats.Distance(r.point(x, width), p.centroid, 2)
		p.radius = max(p.radius, far)
		meanSquare += far * far / float64(len(rows))
	}
	if ratio := p.radius / math.Sqrt(meanSquare); ratio > 12 { // an outlier widens the range, so more precision is needed
		p.bits = 54
	} else if ratio > 4 || width > 300 { // the rounding error grows with the number of columns
		p.bits = 27
	}
	point, length := make([]float64, width+1), 1.12*p.radius
	if squares {
		point, length = make([]float64, 2*width+1), 1.5*p.radius
	}
	lines := (len(rows)*p.bits + 53) / 54
	p.numbers = blas64.General{Rows: lines, Cols: len(point), Stride: len(point), Data: make([]float64, lines*len(point))}
	for i, r := range rows {
		values := floats.SubTo(point[:width], r.point(x, width), p.centroid)
		point[width] = floats.Dot(values, values)/p.radius - p.radius/2 // extra column: the squared norm, mapped into ±radius/2
		if squares {
			floats.MulTo(point[width+1:], values, values)
			floats.Scale(1/p.radius, point[width+1:])
		}
		unit, off := p.quantize(point, length)
		p.unit, p.off = unit, max(p.off, off)
		floats.AddScaled(p.numbers.Data[i%lines*len(point):][:len(point)], math.Ldexp(1, i/lines*p.bits), point)
	}
	return p
}

// maxNorm returns the maximum norm of a quantised point, chosen so that a dot product of two points fits into p.bits-2 bits.
func (p *packed) maxNorm() float64 { return math.Floor(math.Sqrt(math.Ldexp(1, p.bits-2))) - 1 }

// quantize scales a point, whose norm is at most length, and rounds it to integers in place. It returns the step size, and
// the rounding error in steps.
func (p *packed) quantize(point []float64, length float64) (unit, off float64) {
	units := (p.maxNorm() - math.Sqrt(float64(len(point)))/2) / length
	for j, v := range point {
		point[j] = math.RoundToEven(v * units)
		off += (v*units - point[j]) * (v*units - point[j])
	}
	return 1 / units, math.Sqrt(off)
}

// near finds candidate neighbours of point: it calls try for every stored point within the squared distance reach(), and
// perhaps for some beyond it. When try returns true, it reads reach() again, which may have shrunk. NaN in point is a
// missing value, and work is scratch space.
func (p *packed) near(point, work []float64, reach func() float64, try func(i int) bool) {
	width := len(point)
	from, products := work[:p.numbers.Cols], work[p.numbers.Cols:][:p.numbers.Rows]
	clear(from)
	values := floats.SubTo(from[:width], point, p.centroid)
	for j, v := range values {
		if math.IsNaN(v) {
			from[j], from[width+1+j] = 0, p.radius/2 // cancel the missing column's part of each stored squared norm
		}
	}
	from[width] = -p.radius / 2
	// For a stored point a and the query b, the dot product computed below is ab - |a|²/2 + radius²/4, which equals
	// (far - |a-b|²)/2. So a is within reach() if its product is at least (far - reach())/2.
	far := floats.Dot(values, values) + p.radius*p.radius/2
	unit, off := p.quantize(from, floats.Norm(from, 2))
	blas64.Gemv(blas.NoTrans, 1, p.numbers, blas64.Vector{Inc: 1, Data: from}, 0, blas64.Vector{Inc: 1, Data: products})

	ones := int64(0) // a 1 in each bit field, so that x*ones repeats x for all points that share a number
	for shift := 0; shift < 54; shift += p.bits {
		ones |= 1 << shift
	}
	maxNorm := p.maxNorm()
	first, largest := int64(1)<<(p.bits-1), maxNorm*maxNorm
	lift := func() int64 { // an offset: added to the products, it sets the top bit of each field whose point may be in reach
		least := (far*(1-1e-9)-reach())/2/(p.unit*unit) - maxNorm*(p.off+off) - 1 // with a margin for rounding
		return (first - int64(max(-largest, min(least, largest+1)))) * ones
	}
	add := lift()
	for i, product := range products {
		hits := (int64(product) + add) & (first * ones)
		for ; hits != 0; i, hits = i+len(products), hits>>p.bits {
			if hits&first != 0 && i < p.points && try(i) {
				add = lift()
			}
		}
	}
}
