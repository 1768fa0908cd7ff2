package ml

import (
	"math"
	"slices"
	"sort"

	"gonum.org/v1/gonum/stat/distuv"

	"caucus/ml/table"
)

// The minimum and the maximum of a column are one person's values. So others get a trimmed range, from the k-th smallest
// to the k-th largest value. A cut-off would reveal an extreme too, so limits are estimated from the trimmed range.

// A Trimming says how a range was trimmed. It is empty for an exact range, and on cards that earlier releases stored.
type Trimming struct {
	Support   int     `json:"support,omitempty" description:"so many rows or persons, at least, lie at or beyond each end of the range"`
	LowerTail float64 `json:"lower_tail,omitempty" description:"estimated reach of the values below min, in widths of the range"`
	UpperTail float64 `json:"upper_tail,omitempty" description:"estimated reach of the values above max, in widths of the range"`
	Unbounded bool    `json:"unbounded,omitempty" description:"the range spans too few rows to call a value implausible"`

	extremes *extremes // nil unless this process has read the values
}

const maxTail = 10

func (t Trimming) isValid() bool {
	return min(t.LowerTail, t.UpperTail) >= 0 && max(t.LowerTail, t.UpperTail) <= maxTail
}

// extremes has the trimmed ranges of a column, so that it can be trimmed further without its table.
type extremes struct {
	units  int    // how many persons or distinct rows have a value
	ranges []Span // for the first of ranks; Low may exceed High
}

// ranks are the values of k for which extremes are kept. Another k is rounded up to the next.
var ranks = []int{5, 6, 7, 8, 9, 10, 12, 15, 20, 25, 30, 40, 50, 75, 100, 150, 200, 300, 500, 1000}

// WithExtremes returns c with what Redacted needs to trim its range. NaN is a missing value. units is nil, or is equal for
// the rows that count once: those of one person, and copies.
func (c Column) WithExtremes(values []float64, units []int32) Column {
	lows, count := smallest(values, units, 1)
	highs, _ := smallest(values, units, -1)
	c.extremes = &extremes{units: count}
	for _, k := range ranks {
		if k <= count {
			c.extremes.ranges = append(c.extremes.ranges, Span{lows[k-1], -highs[k-1]})
		}
	}
	return c
}

// TrimmedMax returns the unrounded upper end of the trimmed range, or the minimum if there are too few units for that.
func TrimmedMax(values []float64, units []int32, minRows int) float64 {
	extremes := Column{}.WithExtremes(values, units).extremes
	if span, _, ok := extremes.at(minRows); ok {
		return span.High
	}
	lows, _ := smallest(values, nil, 1)
	return lows[0]
}

// smallest returns the smallest values of sign*x in ascending order, one for each unit, and the number of units.
func smallest(values []float64, units []int32, sign float64) (found []float64, count int) {
	if units != nil {
		values = smallestOfUnits(values, units, sign)
	}
	needed, limit := ranks[len(ranks)-1], math.Inf(1)
	for _, x := range values {
		if math.IsNaN(x) {
			continue
		}
		count++
		if sign*x < limit {
			found = append(found, sign*x)
		}
		if len(found) == 2*needed { // sorting a million numbers is slow
			slices.Sort(found)
			found = found[:needed]
			limit = found[needed-1]
		}
	}
	slices.Sort(found)
	return found, count
}

// smallestOfUnits returns each unit's value with the smallest sign*x, or NaN.
func smallestOfUnits(values []float64, units []int32, sign float64) []float64 {
	found := slices.Repeat([]float64{math.NaN()}, 1+int(slices.Max(units)))
	for row, x := range values {
		if unit := units[row]; math.IsNaN(found[unit]) || sign*x < sign*found[unit] {
			found[unit] = x
		}
	}
	return found
}

// at returns the range from the k-th smallest to the k-th largest value, and k rounded up to a rank.
func (e *extremes) at(k int) (_ Span, rank int, ok bool) {
	i := sort.SearchInts(ranks, k)
	if i >= len(e.ranges) {
		return Span{}, 0, false
	}
	return e.ranges[i], ranks[i], true
}

// shifted returns the extremes of the values times 10^power. e may be nil.
func (e *extremes) shifted(power int) *extremes {
	if e == nil {
		return nil
	}
	moved := &extremes{units: e.units}
	for _, r := range e.ranges {
		moved.ranges = append(moved.ranges, Span{table.Shift(r.Low, power), table.Shift(r.High, power)})
	}
	return moved
}

// Trimmed returns c with a rounded range that rests on at least max(minRows, MinRows) rows or persons. If that range
// would be empty, or the values are not known, c has only its median.
func (c Column) Trimmed(minRows int) Column {
	k := max(minRows, MinRows)
	isConstant := c.Support == 0 && c.Min == c.Max
	switch {
	case c.Text || c.Picture:
		return c
	case c.extremes != nil && c.extremes.units < k:
		c.removeRange()
		return c
	case isConstant, c.extremes == nil && c.Support >= k:
		return c.rounded()
	case c.extremes == nil:
		return c.withoutRange(k, c.rounded().Typical)
	}
	span, rank, ok := c.extremes.at(k)
	if ok {
		c.Typical = min(max(c.Typical, min(span.Low, span.High)), max(span.Low, span.High))
	}
	hasManyRows := c.extremes.units >= 3*rank
	switch {
	case ok && span.Low == span.High && hasManyRows: // nearly constant
		return c.withoutRange(k, c.Typical)
	case !ok || span.Low >= span.High:
		return c.withoutRange(k, c.roundedMedian())
	}
	c.Min, c.Max = span.Low, span.High
	c = c.rounded()
	c.Support = k
	c.Unbounded = !hasManyRows
	c.estimateTails(span, rank)
	return c
}

// estimateTails sets the tails of c, whose range before rounding is span.
func (c *Column) estimateTails(span Span, rank int) {
	n := c.extremes.units
	if c.Date != "" { // dates are spread evenly
		c.LowerTail = roundTail(float64(rank) / float64(max(1, n-2*rank)))
		c.UpperTail = c.LowerTail
		return
	}
	// Values are skewed to the right more often than not, so only the lower tail is believed to be short.
	lower, upper := c.Typical-c.Min, c.Max-c.Typical
	width := c.Max - c.Min
	c.LowerTail = roundTail(lower / width * tail(lower/upper, rank, n))
	c.UpperTail = roundTail(max(upper/width, 0.5) * tail(max(upper/lower, 1), rank, n))
	inner, _, ok := c.extremes.at(2 * rank)
	if !ok || n < 20*rank {
		return
	}
	if inner.Low == span.Low { // many equal values at the edge of a large sample mark the end of a scale
		c.LowerTail = 0
	}
	if inner.High == span.High {
		c.UpperTail = 0
	}
}

// roundTail keeps one digit, since more would tell the number of values.
func roundTail(widths float64) float64 { return min(RoundSignificant(widths, 1), maxTail) }

func (c Column) roundedMedian() float64 {
	if c.Date != "" {
		return roundAt(c.Typical, 2, math.Round)
	}
	return twoDigits(c.Typical)
}

func (c Column) withoutRange(support int, median float64) Column {
	c.removeRange()
	c.Support = support
	c.Typical = median
	return c
}

func (c *Column) removeRange() {
	c.Min, c.Max, c.Typical = 0, 0, 0
	c.Trimming = Trimming{extremes: c.extremes}
}

// tail estimates how far the most extreme of n values lies beyond the k-th, as a multiple of that one's distance from the
// median. skew is this distance, divided by that of the other end. It fits a log-normal distribution to the three points.
// docs/development/decisions/diagnostics.md has the measurements.
func tail(skew float64, k, n int) float64 {
	const noise = 8 // a range that spans few values may be narrow by chance
	inside := float64(max(1, n-2*k+1))
	end := distuv.UnitNormal.Quantile(0.5 + inside/float64(2*(n+1)))
	extreme := distuv.UnitNormal.Quantile(1 - 0.5/float64(n+1))
	ratio := extreme / end // in a normal distribution
	if sigma := (Span{-1, 1.5}).Clip(math.Log(skew) / end); sigma != 0 {
		ratio = math.Expm1(sigma*extreme) / math.Expm1(sigma*end)
	}
	return (ratio - 1) * (1 + noise/inside)
}

// Extent estimates the range of all training values from the trimmed one. Without a range, both ends are the median.
func (c *Column) Extent() Span {
	if !c.HasRange() {
		return Span{c.Typical, c.Typical}
	}
	width := c.Max - c.Min
	return Span{c.Min - c.LowerTail*width, c.Max + c.UpperTail*width}
}

// Column describes the target as if it were a feature.
func (card *NumberCard) Column() Column {
	return Column{Min: card.Min, Max: card.Max, Typical: card.Typical, Trimming: card.Trimming, Form: card.Form}
}

// WithRange returns a copy of the card with the range and the median of c.
func (card *NumberCard) WithRange(c Column) *NumberCard {
	changed := *card
	changed.NonNegative = card.IsNonNegative()
	changed.Min, changed.Max, changed.Typical = c.Min, c.Max, c.Typical
	changed.Trimming = c.Trimming
	return &changed
}

// Trimmed returns c with the ranges of its features and its target trimmed: see Column.Trimmed.
func (c Card) Trimmed(minRows int) Card {
	hasRows := c.Rows > 0 || c.Kind == "team" // a pack has the ranges of its members' rows
	c.Columns = slices.Clone(c.Columns)
	for j, column := range c.Columns {
		if hasRows || column.Filled > 0 { // other ranges are examples of an app, or from a teammate's card
			c.Columns[j] = column.Trimmed(minRows)
		}
		if c.Later != nil && c.Later.Column == column.Name {
			later := *c.Later
			later.Until = later.lastDay(&c.Columns[j])
			c.Later = &later
		}
	}
	if c.Number != nil && (hasRows || c.Number.extremes != nil) {
		c.Number = c.Number.WithRange(c.Number.Column().Trimmed(minRows))
	}
	return c
}

// HasExactRanges reports whether a feature's range is not trimmed, as on a card that an earlier release has stored.
func (c Card) HasExactRanges() bool {
	isExact := func(column Column) bool { return column.Min < column.Max && column.Support == 0 && !column.Picture }
	return c.Rows > 0 && slices.ContainsFunc(c.Columns, isExact)
}

// WithExtremesOf returns c with the extremes of the features of the same name, and of the target, on the card of its table.
func (c Card) WithExtremesOf(other Card) Card {
	c.Columns = slices.Clone(c.Columns)
	byName := map[string]*extremes{}
	for _, column := range other.Columns {
		byName[column.Name] = column.extremes
	}
	for j, column := range c.Columns {
		c.Columns[j].extremes = byName[column.Name]
	}
	if c.Number != nil && other.Number != nil {
		number := *c.Number
		number.extremes = other.Number.extremes
		c.Number = &number
	}
	return c
}
