package algorithms

import (
	"math"
	"slices"
	"time"

	"caucus/ml"
)

// A linear model that stops at the extremes of its training data reveals them to whoever asks it. So its limits are
// estimated from the trimmed range, which the model card shows anyway.

// unclipped keeps standardised values finite where they have no limits.
var unclipped = ml.Span{Low: -1e5, High: 1e5}

// trimmed describes a column of d as a model card would.
func trimmed(values []float64, isDate bool, d Data) ml.Column {
	known := slices.DeleteFunc(slices.Clone(values), math.IsNaN)
	slices.Sort(known)
	c := ml.Column{Min: known[0], Max: known[len(known)-1], Typical: known[len(known)/2]}
	if isDate {
		c.Date = time.DateOnly
	}
	return c.WithExtremes(values, d.Individuals).Trimmed(d.MinRows)
}

// limitsOf returns the limits of a trimmed column. They are infinite if it has no range.
func limitsOf(c ml.Column) ml.Span {
	if !c.HasRange() {
		return ml.Span{Low: math.Inf(-1), High: math.Inf(1)}
	}
	if c.Date == "" {
		c.UpperTail *= 2 // cutting off a heavy tail costs more than a limit that is too high
	}
	return c.Extent()
}

// targetLimits returns the limits of the standardised target.
func targetLimits(d Data) [2]float64 {
	numbers := make([]float64, len(d.Numbers))
	for i, x := range d.Numbers {
		numbers[i] = d.scale.Mean + d.scale.Deviation*x
	}
	target := trimmed(numbers, false, d)
	if 2*(target.Typical-target.Min) < target.Max-target.Typical { // a line undershoots the low end of such targets, as of prices
		target.LowerTail = 0
	}
	limits := limitsOf(target)
	standardised := func(x float64) float64 { return unclipped.Clip((x - d.scale.Mean) / d.scale.Deviation) }
	return [2]float64{standardised(limits.Low), standardised(limits.High)}
}

// moveEnds makes the ramps, which were fitted on d, end at the limits of their columns instead of the extremes.
func (in inputs) moveEnds(d Data) {
	values := make([]float64, len(d.X))
	for j, c := range in {
		if c.Ramps == nil {
			continue
		}
		for i, row := range d.X {
			values[i] = finite.Clip(row[j])
		}
		limits := limitsOf(trimmed(values, slices.Contains(d.Dates, j), d))
		whole := c.Ramps[0]
		for k, r := range c.Ramps {
			if r.Low == whole.Low {
				r.Low = r.Mean + unclipped.Low/r.Scale
			}
			if r.High == whole.High {
				r.High = r.Mean + unclipped.High/r.Scale
			}
			c.Ramps[k].Low = limits.Clip(r.Low)
			c.Ramps[k].High = limits.Clip(r.High)
		}
	}
}
