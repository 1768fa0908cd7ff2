package dataset

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"caucus/ml/table"
)

// A sample is a subset of rows for testing, without a model, what the target depends on. The rows are binned by a feature,
// and an analysis of variance (ANOVA) checks whether the target varies less within the bins.
type sample struct {
	rows    []int
	labels  []int     // label index of each row; all 0 for regression
	answers []float64 // regression: each row's target; classification: always 1, as a label is treated as a one-hot vector
	width   int       // number of labels; 1 for regression
	total   float64   // total sum of squares of the target
}

const maxBins = 32

func newSample(t *Dataset) *sample {
	s := &sample{width: max(1, len(t.Labels))}
	every, random := 1+t.Len()/3000, rand.New(rand.NewPCG(0, 0))
	for i := 0; i+every <= t.Len(); i += every {
		row, label, answer := i+random.IntN(every), 0, 1.0 // random offset: a fixed stride of 24 could always hit the same hour
		if t.Numbers != nil {
			answer = t.Numbers[row] - t.Numbers[0]
		} else {
			label = t.Y[row]
		}
		s.rows, s.labels, s.answers = append(s.rows, row), append(s.labels, label), append(s.answers, answer)
	}
	s.total, _ = s.withinSquares(make([]int, len(s.rows)))
	return s
}

// bins returns each row's bin: one per category, or n quantile bins for numbers. Bin 0 holds missing values.
func (s *sample) bins(c *table.Column, n int) []int {
	bins := make([]int, len(s.rows))
	if c.Texts != nil {
		for i, row := range s.rows {
			bins[i] = min(int(c.Texts[row]), maxBins-1)
		}
		return bins
	}
	var sorted []float64
	for i := 0; i < len(s.rows); i += 1 + len(s.rows)/200 {
		if x := c.Numbers[s.rows[i]]; !math.IsNaN(x) {
			sorted = append(sorted, x)
		}
	}
	slices.Sort(sorted)
	for i, row := range s.rows {
		if x := c.Numbers[row]; !math.IsNaN(x) {
			below, _ := slices.BinarySearch(sorted, x)
			bins[i] = 1 + (below*n+n-1)/(len(sorted)+1)
		}
	}
	return bins
}

// withinSquares returns the target's within-bin sum of squares, and the number of non-empty bins.
func (s *sample) withinSquares(bins []int) (squares, used float64) {
	rows := make([]float64, slices.Max(bins)+1)
	sums := make([]float64, len(rows)*s.width)
	for i, bin := range bins {
		if rows[bin]++; rows[bin] == 1 {
			used++
		}
		sums[bin*s.width+s.labels[i]] += s.answers[i]
		squares += s.answers[i] * s.answers[i]
	}
	for k, sum := range sums {
		squares -= sum * sum / max(1, rows[k/s.width])
	}
	return max(0, squares), used
}

// explainedVariance returns the share of the target's variance that lies between the bins (adjusted R²).
func (s *sample) explainedVariance(bins []int) float64 {
	squares, used := s.withinSquares(bins)
	n := float64(len(bins))
	if part := 1 - squares/(n-used)/(s.total/(n-1)); part > 0 { // the comparison also rules out NaN
		return part
	}
	return 0
}

// pValue returns the p-value of an F-test: do known and bins together explain the target better than known alone? Each
// holds one feature's bin for every row. If known is nil, bins is tested by itself. A small result means yes.
func (s *sample) pValue(known, bins []int) float64 {
	if known == nil {
		known = make([]int, len(bins))
	}
	both := make([]int, len(bins))
	for i := range both {
		both[i] = known[i]*maxBins + bins[i]
	}
	before, few := s.withinSquares(known)
	after, many := s.withinSquares(both)
	free := float64(len(bins)) - many
	if many == few || free < 5 || !(after < before && before > s.total/1e6) {
		return 1
	}
	return mathext.RegIncBeta(free/2, (many-few)/2, after/before) // the F-test
}

// scoreColumns sets the percentage of the target's variance that each column explains. It also picks the useful periodic
// features of date columns, such as the hour or month.
func (t *Dataset) scoreColumns() {
	if t.Len() < 20 || len(t.Labels) == 1 {
		return
	}
	s := newSample(t)
	s.findCycles(t)
	if len(t.Columns) > 200 { // in a wide table a single column hardly matters, and scoring all is slow
		return
	}
	for j := range t.Columns {
		if c := &t.Columns[j]; !c.IsFreeText() {
			c.Tells = max(1, int(math.Round(100*s.explainedBy(t, j))))
		}
	}
}

// explainedBy returns the share of the target's variance that one column explains alone.
func (s *sample) explainedBy(t *Dataset, column int) float64 {
	part := s.explainedVariance(s.bins(t.cells[column], 8))
	for _, cycle := range t.Columns[column].Cycles {
		part = max(part, s.explainedVariance(s.steps(t.cells[column], cycle, 24)))
	}
	return part
}

// MostInformative returns the indexes of the at most n columns that explain most of the target's variance alone, best first. A
// free-text column is assumed to explain 10%.
func (t *Dataset) MostInformative(n int) (indexes []int) {
	s, parts := newSample(t), make([]float64, len(t.Columns))
	for j, c := range t.Columns {
		indexes, parts[j] = append(indexes, j), 0.1
		if !c.IsFreeText() {
			parts[j] = s.explainedBy(t, j)
		}
	}
	slices.SortStableFunc(indexes, func(a, b int) int { return cmp.Compare(parts[b], parts[a]) })
	return indexes[:min(n, len(indexes))]
}
