package algorithms

import (
	"math"

	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"
)

// packed has points in a form that tells quickly which of them may be near another one.
//
// |a-b|² = |a|² + |b|² - 2ab. So if a has one more column with |a|², and b has a constant there, the scalar
// product alone tells how near they are. All values are rounded to whole numbers, so small that a product fits
// into 18 bits. A float64 has room for 54, with the sign. So three points share each number, and one
// multiplication does the work of three.
type packed struct {
	points  int
	middle  []float64      // where 0 is
	radius  float64        // no point is further away from there
	bits    int            // that each point has in a number: 18 if three share it, 27 if two do, or 54
	unit    float64        // the value of 1
	off     float64        // how far rounding moves a point at most, in units
	numbers blas64.General // point i is in row i%Rows, i/Rows*bits from the right
}

// newPacked packs some rows of x. squares also stores the square of each value: without them, the points given to near
// must have no missing values.
func newPacked(x []float64, width int, rows []ranked, squares bool) *packed {
	p := &packed{points: len(rows), middle: make([]float64, width), radius: 1e-100, bits: 18}
	for _, r := range rows {
		floats.AddScaled(p.middle, 1/float64(len(rows)), r.of(x, width))
	}
	usual := 0.0
	for _, r := range rows {
		far := floats.Distance(r.of(x, width), p.middle, 2)
		p.radius = max(p.radius, far)
		usual += far * far / float64(len(rows))
	}
	if ratio := p.radius / math.Sqrt(usual); ratio > 12 { // one point is far away: the others need smaller units
		p.bits = 54
	} else if ratio > 4 || width > 300 { // each column adds to how far rounding moves a point
		p.bits = 27
	}
	point, length := make([]float64, width+1), 1.12*p.radius
	if squares {
		point, length = make([]float64, 2*width+1), 1.5*p.radius
	}
	lines := (len(rows)*p.bits + 53) / 54
	p.numbers = blas64.General{Rows: lines, Cols: len(point), Stride: len(point), Data: make([]float64, lines*len(point))}
	for i, r := range rows {
		values := floats.SubTo(point[:width], r.of(x, width), p.middle)
		point[width] = floats.Dot(values, values)/p.radius - p.radius/2 // |a|², moved and scaled to be at most radius/2
		if squares {
			floats.MulTo(point[width+1:], values, values)
			floats.Scale(1/p.radius, point[width+1:])
		}
		unit, off := p.round(point, length)
		p.unit, p.off = unit, max(p.off, off)
		floats.AddScaled(p.numbers.Data[i%lines*len(point):][:len(point)], math.Ldexp(1, i/lines*p.bits), point)
	}
	return p
}

// most returns how long a point may be in units: the product of two must leave two bits free.
func (p *packed) most() float64 { return math.Floor(math.Sqrt(math.Ldexp(1, p.bits-2))) - 1 }

// round makes whole numbers of a point that has at most this length. It returns the unit, and by how many units
// it moves the point.
func (p *packed) round(point []float64, length float64) (unit, off float64) {
	units := (p.most() - math.Sqrt(float64(len(point)))/2) / length
	for j, v := range point {
		point[j] = math.RoundToEven(v * units)
		off += (v*units - point[j]) * (v*units - point[j])
	}
	return 1 / units, math.Sqrt(off)
}

// near calls try for each point that may be within reach of another one, in which NaN is a missing value. reach
// is squared, and may be less after try returned true. work is memory that it may use.
func (p *packed) near(point, work []float64, reach func() float64, try func(i int) bool) {
	width := len(point)
	from, products := work[:p.numbers.Cols], work[p.numbers.Cols:][:p.numbers.Rows]
	clear(from)
	values := floats.SubTo(from[:width], point, p.middle)
	for j, v := range values {
		if math.IsNaN(v) {
			from[j], from[width+1+j] = 0, p.radius/2 // takes this column out of |a|²
		}
	}
	from[width] = -p.radius / 2
	// Now each product is ab - |a|²/2 + radius²/4. So |a-b|² is within reach if it is at least (far-reach)/2.
	far := floats.Dot(values, values) + p.radius*p.radius/2
	unit, off := p.round(from, floats.Norm(from, 2))
	blas64.Gemv(blas.NoTrans, 1, p.numbers, blas64.Vector{Inc: 1, Data: from}, 0, blas64.Vector{Inc: 1, Data: products})

	ones := int64(0) // at the end of the bits of each product
	for shift := 0; shift < 54; shift += p.bits {
		ones |= 1 << shift
	}
	first, largest := int64(1)<<(p.bits-1), p.most()*p.most()
	lift := func() int64 { // what to add to the products, so that those of near points have their highest bit
		least := (far*(1-1e-9)-reach())/2/(p.unit*unit) - p.most()*(p.off+off) - 1 // less, because all was rounded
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
