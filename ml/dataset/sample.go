package dataset

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/mathext"

	"caucus/ml/table"
)

// A sample is some rows of a table, enough to see without a model what the answers depend on. The rows are put
// into bins, and the answers differ less within a bin if they depend on it: an analysis of variance.
type sample struct {
	rows    []int
	labels  []int     // of each row; all 0 for numbers
	answers []float64 // of each row: its number, or 1 for its label
	width   int       // how many labels there are, or 1
	total   float64   // how much all answers differ
}

const mostBins = 32

func newSample(t *Dataset) *sample {
	s := &sample{width: max(1, len(t.Labels))}
	every, random := 1+t.Len()/3000, rand.New(rand.NewPCG(0, 0))
	for i := 0; i+every <= t.Len(); i += every {
		row, label, answer := i+random.IntN(every), 0, 1.0 // each 24th row may have the same hour
		if t.Numbers != nil {
			answer = t.Numbers[row] - t.Numbers[0]
		} else {
			label = t.Y[row]
		}
		s.rows, s.labels, s.answers = append(s.rows, row), append(s.labels, label), append(s.answers, answer)
	}
	s.total, _ = s.within(make([]int, len(s.rows)))
	return s
}

// bins gives each word of a column a bin, or cuts its numbers into n bins of about one size. 0 is for unknown values.
func (s *sample) bins(c *table.Column, n int) []int {
	bins := make([]int, len(s.rows))
	if c.Texts != nil {
		for i, row := range s.rows {
			bins[i] = min(int(c.Texts[row]), mostBins-1)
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

// within returns the sum of the squared distances of the answers to the mean of their bin, and how many bins have rows.
func (s *sample) within(bins []int) (squares, used float64) {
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

// told returns which part of the differences between the answers the bins tell, beyond chance.
func (s *sample) told(bins []int) float64 {
	squares, used := s.within(bins)
	n := float64(len(bins))
	if part := 1 - squares/(n-used)/(s.total/(n-1)); part > 0 { // and not NaN
		return part
	}
	return 0
}

// chance returns how often mere chance adds as much as bins do to what the known bins tell, which may be nil.
func (s *sample) chance(known, bins []int) float64 {
	if known == nil {
		known = make([]int, len(bins))
	}
	both := make([]int, len(bins))
	for i := range both {
		both[i] = known[i]*mostBins + bins[i]
	}
	before, few := s.within(known)
	after, many := s.within(both)
	free := float64(len(bins)) - many
	if many == few || free < 5 || !(after < before && before > s.total/1e6) {
		return 1
	}
	return mathext.RegIncBeta(free/2, (many-few)/2, after/before) // the F-test
}

// weigh finds out how much each column tells about the answer, and which parts of its dates do.
func (t *Dataset) weigh() {
	if t.Len() < 20 || len(t.Labels) == 1 {
		return
	}
	s := newSample(t)
	s.findCycles(t)
	if len(t.Columns) > 200 { // then one hardly matters, and all take long
		return
	}
	for j := range t.Columns {
		if c := &t.Columns[j]; !c.IsFree() {
			c.Tells = max(1, int(math.Round(100*s.tells(t, j))))
		}
	}
}

// tells returns which part of the answer a column tells alone.
func (s *sample) tells(t *Dataset, column int) float64 {
	part := s.told(s.bins(t.cells[column], 8))
	for _, cycle := range t.Columns[column].Cycles {
		part = max(part, s.told(s.steps(t.cells[column], cycle, 24)))
	}
	return part
}

// MostTelling returns the places of at most n columns: those that tell most alone come first. A free text counts
// as if it told a tenth.
func (t *Dataset) MostTelling(n int) (places []int) {
	s, parts := newSample(t), make([]float64, len(t.Columns))
	for j, c := range t.Columns {
		places, parts[j] = append(places, j), 0.1
		if !c.IsFree() {
			parts[j] = s.tells(t, j)
		}
	}
	slices.SortStableFunc(places, func(a, b int) int { return cmp.Compare(parts[b], parts[a]) })
	return places[:min(n, len(places))]
}
