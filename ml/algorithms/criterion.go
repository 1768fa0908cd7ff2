package algorithms

import (
	"math"
	"math/bits"
	"math/rand/v2"
)

// A criterion scores the splits of a forest's trees, and computes their leaf values.
type criterion interface {
	// leaf returns a leaf for samples, their row count, and whether they all have the same target.
	leaf(samples []sample) (n node, rows int, alike bool)
	// try updates *best if the column gives a better split of the samples. codes has each row's bin in that column. The
	// leaf method must have been called on the same samples first.
	try(column int32, codes []uint8, samples []sample, best *candidate)
}

// A sample is a row of a bootstrap sample, with the number of times it was drawn.
type sample struct {
	row   int32
	label uint16
	times uint16
}

// gini is the Gini impurity criterion for classification. Each side of a split scores sum(count²)/rows, with one count per
// label. The split with the highest total score has the lowest impurity.
type gini struct {
	minLeaf int
	random  *rand.Rand
	rows    int
	total   []int     // rows per label in the node
	left    []int     // rows per label on the left side of the split
	counts  []int     // rows per bin and label of the current column; zero between calls of try
	used    [4]uint64 // a bit for each bin that has rows
}

func newGini(labels, minLeaf int, random *rand.Rand) *gini {
	return &gini{minLeaf: minLeaf, random: random, total: make([]int, labels), left: make([]int, labels), counts: make([]int, 256*labels)}
}

// leaf returns a leaf that keeps only the two most common labels, since most leaves are too small to have a third. Its
// encoding is {-1 - second label, first label, share of the first label}.
func (g *gini) leaf(samples []sample) (n node, rows int, alike bool) {
	clear(g.total)
	g.rows = 0
	for _, s := range samples {
		g.total[s.label] += int(s.times)
		g.rows += int(s.times)
	}
	first, second := 0, 1
	for k, n := range g.total {
		if n > g.total[first] {
			first, second = k, first
		} else if k != first && n > g.total[second] {
			second = k
		}
	}
	share := int32(full * g.total[first] / g.rows)
	return node{leaf - int32(second), int32(first), share}, g.rows, share == full
}

func (g *gini) try(column int32, codes []uint8, samples []sample, best *candidate) {
	for _, s := range samples {
		bin := codes[s.row]
		g.used[bin>>6] |= 1 << (bin & 63)
		g.counts[int(bin)*len(g.total)+int(s.label)] += int(s.times)
	}
	clear(g.left)
	n, leftSquares, rightSquares := 0, 0, 0
	for _, t := range g.total {
		rightSquares += t * t
	}
	moveLeft := func(bin int) {
		counts := g.counts[bin*len(g.total):][:len(g.total)]
		for k, c := range counts {
			if c > 0 {
				leftSquares += c * (c + 2*g.left[k])
				rightSquares += c * (c - 2*(g.total[k]-g.left[k]))
				g.left[k] += c
				n += c
				counts[k] = 0
			}
		}
	}
	hasMissing := g.used[3]>>63 == 1
	missingGoesLeft := hasMissing && g.random.IntN(2) == 0
	if missingGoesLeft {
		moveLeft(missing)
	}
	for word, set := range g.used {
		for ; set != 0; set &= set - 1 {
			bin := word*64 + bits.TrailingZeros64(set)
			moveLeft(bin)
			if n < g.minLeaf || g.rows-n < g.minLeaf {
				continue
			}
			if gain := float64(leftSquares)/float64(n) + float64(rightSquares)/float64(g.rows-n); gain > best.gain {
				*best = candidate{column, int32(bin), gain}
				if missingGoesLeft || !hasMissing && n > g.rows/2 {
					best.cut += missingLeft
				}
			}
		}
	}
	g.used = [4]uint64{}
}

// squaredError is the split criterion for regression.
type squaredError struct {
	minLeaf int
	numbers []float64 // target of each training row
	sums    sums      // target sum and row count of the current node
	bins    [256]sums // sums per bin of the current column; zero between calls of try
	filled  []sums    // the non-empty entries of bins
}

// leaf returns a leaf that stores the samples' mean target, in millionths.
func (e *squaredError) leaf(samples []sample) (n node, rows int, alike bool) {
	e.sums, alike = sums{}, true
	for _, s := range samples {
		e.sums.add(e.of(s))
		alike = alike && e.numbers[s.row] == e.numbers[samples[0].row]
	}
	return node{leaf, int32(math.Round(million * e.sums.value(0)))}, int(e.sums.hessian), alike
}

func (e *squaredError) try(column int32, codes []uint8, samples []sample, best *candidate) {
	used := [4]uint64{1} // bit set of bins; bin 0 is always in it, so that a split can isolate missing values
	for _, s := range samples {
		bin := codes[s.row]
		used[bin>>6] |= 1 << (bin & 63)
		e.bins[bin].add(e.of(s))
	}
	var names [256]uint8 // bin number of each entry of e.filled
	unknown := e.bins[missing]
	e.filled = e.filled[:0]
	for word, set := range used { // visit only the used bins: most tree nodes have few rows, so most bins are empty
		for ; set != 0; set &= set - 1 {
			bin := word*64 + bits.TrailingZeros64(set)
			if bin != missing {
				names[len(e.filled)] = uint8(bin)
				e.filled = append(e.filled, e.bins[bin])
			}
			e.bins[bin] = sums{}
		}
	}
	if c := bestCut(column, e.filled, unknown, e.sums, 0, float64(e.minLeaf)); c.gain > best.gain {
		c.cut = c.cut&missingLeft + int32(names[uint8(c.cut)])
		*best = c
	}
}

// of expresses a sample as gradient and hessian, so that the forest can reuse boosting's split search.
func (e *squaredError) of(s sample) sums {
	return sums{float64(s.times) * e.numbers[s.row], float64(s.times)}
}
