package algorithms

import (
	"bytes"
	"encoding/json"
	"errors"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
)

// inputs expand a row into the features of a linear model: a constant 1 for the intercept, then each column's features.
type inputs []columnInputs

// columnInputs describes a column's features: one-hot categories or linear spline terms, then a missing-value indicator.
type columnInputs struct {
	Shares []float64 `json:"shares,omitempty"` // how common each category is
	Ramps  []ramp    `json:"ramps,omitempty"`  // numeric column: first the plain linear term, then one ramp per spline segment
}

// A ramp is one term of a linear spline: it clips a value to [Low, High], and then standardises it.
type ramp struct {
	Low   float64 `json:"low"`
	High  float64 `json:"high"`
	Mean  float64 `json:"mean"`
	Scale float64 `json:"scale"`
}

// An input is one entry of a sparse feature vector.
type input struct {
	index int32
	value float32
}

func newInputs(d Data, knots int) inputs {
	in := make(inputs, len(d.Categories))
	values := make([]float64, 0, len(d.X))
	for j, n := range d.Categories {
		values = values[:0]
		for _, row := range d.X {
			if v := row[j]; !math.IsNaN(v) && (n == 0 || v >= 0 && v < float64(n)) {
				values = append(values, finite.Clip(v))
			}
		}
		if n == 0 {
			in[j].Ramps = newRamps(values, knots)
			continue
		}
		in[j].Shares = make([]float64, n)
		for _, v := range values {
			in[j].Shares[int(v)] += 1 / float64(len(values))
		}
	}
	return in
}

// finite keeps the squares of values finite.
var finite = ml.Span{Low: -1e100, High: 1e100}

// newRamps returns a piecewise linear basis for a column, with knots at quantiles. It sorts values in place.
func newRamps(values []float64, knots int) []ramp {
	slices.Sort(values)
	if len(values) == 0 || values[0] == values[len(values)-1] {
		return nil
	}
	low, high := values[0], values[len(values)-1]
	ramps, last := []ramp{newRamp(values, low, high)}, low
	for k := range knots {
		if knot := values[(k+1)*len(values)/(knots+1)]; knot > last && knot < high {
			ramps, last = append(ramps, newRamp(values, last, knot)), knot
		}
	}
	if last > low {
		ramps = append(ramps, newRamp(values, last, high))
	}
	return ramps
}

func newRamp(values []float64, low, high float64) ramp {
	clipped, atEnds := make([]float64, len(values)), true
	for i, v := range values {
		clipped[i] = max(low, min(v, high))
		atEnds = atEnds && (v == low || v == high)
	}
	mean, deviation := stat.PopMeanStdDev(clipped, nil)
	if atEnds { // two values only: scale like a one-hot column, since standardising would make a rare value huge
		deviation = (high - low) / math.Sqrt2
	}
	return ramp{low, high, mean, 1 / max(deviation, 1e-100)}
}

func (c columnInputs) width() int { return len(c.Shares) + len(c.Ramps) + 1 }

func (in inputs) width() int {
	width := 1
	for _, c := range in {
		width += c.width()
	}
	return width
}

// transform appends the inputs of a row to out. A missing value counts as the mean.
func (in inputs) transform(out []input, row []float64) []input {
	add := func(index int, value float64) { out = append(out, input{int32(index), float32(value)}) }
	add(0, 1)
	at := 1
	for j, c := range in {
		switch v := row[j]; {
		case v >= 0 && v < float64(len(c.Shares)):
			add(at+int(v), 1)
		case len(c.Shares) > 0 || math.IsNaN(v):
			for k, share := range c.Shares {
				if share > 0.05 { // a missing category counts as a mix of the common ones; rare ones hardly matter
					add(at+k, share)
				}
			}
			add(at+c.width()-1, 1)
		default:
			for k, r := range c.Ramps {
				add(at+k, r.of(v))
			}
		}
		at += c.width()
	}
	return out
}

func (r ramp) of(v float64) float64 { return (max(r.Low, min(v, r.High)) - r.Mean) * r.Scale }

// segments reports for each input whether it is a spline segment rather than a plain linear term.
func (in inputs) segments() []bool {
	isSegment := []bool{false}
	for _, c := range in {
		for k := range c.width() {
			isSegment = append(isSegment, k > 0 && k < len(c.Ramps))
		}
	}
	return isSegment
}

// UnmarshalJSON rejects an implausibly long list of inputs before allocating it.
func (in *inputs) UnmarshalJSON(b []byte) error {
	if bytes.Count(b, []byte(",")) > 2*million {
		return ErrTooLarge
	}
	return json.Unmarshal(b, (*[]columnInputs)(in))
}

func (in inputs) check() error {
	large := func(v float64) bool { return !(math.Abs(v) < million) }
	steep := func(r ramp) bool { return large(r.of(r.Low)) || large(r.of(r.High)) }
	for _, c := range in {
		if slices.ContainsFunc(c.Shares, large) || slices.ContainsFunc(c.Ramps, steep) {
			return errors.New("its inputs are too large")
		}
	}
	return nil
}
