package algorithms

import (
	"context"
	"errors"
	"math"
	"slices"

	"caucus/ml/internal/parallel"
)

// boost is histogram-based gradient boosting: a sum of small trees, each fitted to the errors of the earlier ones.
type boost struct {
	Bins  bins      `json:"bins"`
	Start []float64 `json:"start"` // initial score per label; binary classification has a single score
	Trees []tree    `json:"trees"` // per round, one tree for each entry of Start; leaf values are in millionths

	Number *scale `json:"number,omitempty"`
	walker
}

const (
	million        = 1e6
	ridge          = 3    // L2 regularisation: shrinks leaf values, especially with few rows
	minLeafHessian = 3    // minimum hessian sum per leaf; lowered for small tables so that they can still split
	defaultHessian = 0.25 // hessian of a row with probability 0.5; used for every row in regression
)

func (m *boost) fit(ctx context.Context, d Data, o Options) error {
	*m = boost{Bins: newBins(d, missing), Start: logScores(countLabels(d)), Number: d.scale}
	if d.Numbers != nil {
		m.Start = []float64{0}
	}
	g := newBoostGrower(m.Bins, d.X, o.Params)
	scores := slices.Repeat(m.Start, len(d.X)) // raw scores of all rows, row-major
	p := make([]float64, 0, len(d.Y)*d.Labels) // predicted probabilities, row-major
	// For each row, the negative gradient of the loss (positive if the row's score is too low), and the hessian (the second
	// derivative). The loss is the log loss, or the squared error in regression.
	rows := make([]sums, len(d.X))
	stopping := newEarlyStopping(m, o.Validation)
	for round := range int(o.Params["max_iter"]) {
		if o.Progress != nil {
			o.Progress(float64(round) / o.Params["max_iter"])
		}
		p = p[:0]
		for i := range d.Y {
			p = softmax(p, scores[i*len(m.Start):(i+1)*len(m.Start)])
		}
		for k := range m.Start {
			if err := ctx.Err(); err != nil {
				return err
			}
			for i, z := range d.Numbers {
				rows[i] = sums{defaultHessian * (z - scores[i]), defaultHessian}
			}
			label := scoreLabel(k, d.Labels)
			for i, y := range d.Y {
				target, p := 0.0, p[i*d.Labels+label]
				if y == label {
					target = 1
				}
				rows[i] = sums{target - p, p * (1 - p)}
			}
			m.Trees = append(m.Trees, g.grow(rows, func(row int32, value float64) { scores[int(row)*len(m.Start)+k] += value }))
		}
		if stopping.shouldStop(m) {
			m.Trees = m.Trees[:stopping.bestTrees]
			break
		}
	}
	for k, w := range logScores(rareWeights(d, o.NoClassWeights)) {
		m.Start[k] += w
	}
	return nil
}

// logScores converts label counts or weights to raw scores: their logarithms, or the log odds for two labels.
func logScores(shares []float64) []float64 {
	scores := make([]float64, len(shares))
	for k, s := range shares {
		scores[k] = math.Log(max(s, 0.5))
	}
	if len(scores) == 2 {
		return []float64{scores[1] - scores[0]}
	}
	return scores
}

// boostRow is a training row in the tree that is being grown.
type boostRow struct {
	sums packedSums // the row's gradient and hessian
	row  int32
}

// boostGrower grows the trees of a boosted model, and reuses its buffers between them.
type boostGrower struct {
	bins       [][]uint8
	rate       float64
	leaves     int
	minHessian float64    // minimum hessian sum per leaf
	unit       fixedPoint // fixed-point scale of the gradients and hessians in rows
	rows       []boostRow
	right      []boostRow // scratch buffer of partition, for the rows that go right
	filled     [][]sums   // scratch buffers of bestCut, with an entry for each of a column's bins
	sparse     sparseColumns
	histograms [][]histogram // for each leaf and column, the sums of each bin
}

// boostLeaf is a leaf that may be split.
type boostLeaf struct {
	at        int32
	rows      []boostRow
	sums      sums
	histogram []histogram
	best      candidate
}

func newBoostGrower(b bins, x [][]float64, params map[string]float64) *boostGrower {
	bins := b.columns(x)
	leaves := min(int(params["max_leaf_nodes"]), max(4, 60_000/len(bins))) // fewer leaves let wide tables fit into memory
	g := &boostGrower{bins: bins, rate: params["learning_rate"], leaves: leaves, rows: make([]boostRow, len(bins[0]))}
	g.sparse = newSparseColumns(bins)
	g.right = make([]boostRow, len(g.rows))
	g.minHessian = min(minLeafHessian, float64(len(g.rows))/40)
	g.histograms = grid[histogram](leaves, len(bins))
	for _, cuts := range b.Cuts {
		g.filled = append(g.filled, make([]sums, len(cuts)+1))
	}
	return g
}

// grow builds a tree, always splitting the leaf with the highest gain. It calls add with each row's leaf value.
func (g *boostGrower) grow(rows []sums, add func(row int32, value float64)) tree {
	g.unit = newFixedPoint(rows)
	for i, s := range rows {
		g.rows[i] = boostRow{g.unit.pack(i, s), int32(i)}
	}
	t := tree{{leaf}}
	first := boostLeaf{rows: g.rows, sums: g.total(g.rows), histogram: g.histograms[0]}
	g.prepare(&first, nil)
	leaves := []boostLeaf{first}
	for len(leaves) < g.leaves {
		best := 0
		for i := range leaves {
			if leaves[i].best.gain > leaves[best].best.gain {
				best = i
			}
		}
		l := &leaves[best]
		if l.best.gain <= 0 {
			break
		}
		at := t.split(l.at, l.best)
		middle := g.partition(l.rows, l.best)
		small, large := boostLeaf{at: at, rows: l.rows[:middle]}, boostLeaf{at: at + 1, rows: l.rows[middle:]}
		if len(small.rows) > len(large.rows) {
			small, large = large, small
		}
		small.histogram, large.histogram = g.histograms[len(leaves)], l.histogram
		small.sums = g.total(small.rows)
		large.sums = l.sums.minus(small.sums)
		if len(leaves)+1 < g.leaves && max(small.sums.hessian, large.sums.hessian) >= 2*g.minHessian {
			g.prepare(&small, &large) // one of them may be split later
		}
		leaves[best] = small
		leaves = append(leaves, large)
	}
	for _, l := range leaves {
		value := math.Round(million * g.rate * l.sums.value(ridge))
		t[l.at][cut] = int32(value)
		for _, e := range l.rows {
			add(e.row, value/million)
		}
	}
	return t
}

// partition moves the rows that go left to the front, and returns their count. It is stable, so that a leaf's bins are read
// in memory order.
func (g *boostGrower) partition(rows []boostRow, c candidate) int {
	var left [256]int // 1 if a bin goes left
	for b := range left {
		if goesLeft(uint8(b), c.cut) {
			left[b] = 1
		}
	}
	bins, n := g.bins[c.column], 0
	for i, r := range rows {
		rows[n], g.right[i-n] = r, r // write to both sides to avoid a branch; the wrong copy is overwritten later
		n += left[bins[r.row]]
	}
	copy(rows[n:], g.right)
	return n
}

// total adds up the gradients and hessians of the rows.
func (g *boostGrower) total(rows []boostRow) sums {
	all := packedSums(0)
	for _, r := range rows {
		all += r.sums
	}
	return g.unit.unpack(all)
}

// prepare finds the best splits of two sibling leaves. To save time, it counts only the rows of small, and gets the histogram
// of large by subtraction. So on entry, large.histogram must be the parent's. large is nil for the root.
func (g *boostGrower) prepare(small, large *boostLeaf) {
	choices := make([][2]candidate, len(g.bins))
	g.sparse.load(small.rows)
	each(len(g.bins), len(small.rows), func(j int) {
		h := &small.histogram[j]
		h.reset(len(g.filled[j]))
		if !g.sparse.fill(h, j, g.bins[j]) {
			h.fill(g.bins[j], small.rows)
		}
		choices[j][0] = g.bestCut(j, small)
		if large != nil {
			large.histogram[j].subtract(h, len(g.filled[j]))
			choices[j][1] = g.bestCut(j, large)
		}
	})
	g.sparse.unload()
	for _, c := range choices {
		if c[0].gain > small.best.gain {
			small.best = c[0]
		}
		if large != nil && c[1].gain > large.best.gain {
			large.best = c[1]
		}
	}
}

// bestCut returns the best cut of a leaf in one column.
func (g *boostGrower) bestCut(column int, l *boostLeaf) candidate {
	if l.sums.hessian < 2*g.minHessian {
		return candidate{}
	}
	h := &l.histogram[column]
	filled := g.filled[column]      // most bins are empty in a small leaf
	var names [missing]uint8        // bin number of each entry of filled
	filled[0] = g.unit.unpack(h[0]) // even if it is empty, so that a split can isolate missing values
	n := 1
	for b := 1; b < len(filled); b++ {
		filled[n] = g.unit.unpack(h[b])
		names[n] = uint8(b)
		if h[b] != 0 {
			n++
		}
	}
	c := bestCut(int32(column), filled[:n], g.unit.unpack(h[missing]), l.sums, ridge, g.minHessian)
	c.cut = c.cut&missingLeft + int32(names[uint8(c.cut)])
	return c
}

// bestCut returns the best split of a column, trying missing values on both sides. h has the sums of each bin, unknown those
// of the missing values, and all the total. Each side needs a hessian sum of at least minSum.
func bestCut(column int32, h []sums, unknown, all sums, ridge, minSum float64) candidate {
	best := candidate{}
	none := all.gain(ridge) + 1e-6
	bestGain := none // the best left.gain + right.gain until now
	try := func(left sums, direction int32) {
		for b := range h {
			left.gradient += h[b].gradient
			left.hessian += h[b].hessian
			right := all.minus(left)
			if right.hessian < minSum {
				break
			}
			// Put both gains over a common denominator, to compare them without dividing.
			l, r := left.hessian+ridge, right.hessian+ridge
			sum := left.gradient*left.gradient*r + right.gradient*right.gradient*l
			if sum > bestGain*l*r && left.hessian >= minSum {
				bestGain = sum / (l * r) * (1 + 1e-12) // an empty next bin has the same gain, and must not win by rounding
				best = candidate{column, int32(b) + direction, bestGain - none}
				if unknown.hessian == 0 && left.hessian > right.hessian {
					best.cut += missingLeft // no missing values were seen: send future ones to the larger side
				}
			}
		}
	}
	try(sums{}, 0)
	if unknown.hessian > 0 {
		try(unknown, missingLeft)
	}
	return best
}

// each calls f for 0 to n-1. rows estimates the work of one call; if the total is large, the calls run on all cores.
func each(n, rows int, f func(i int)) {
	if n*rows > 100_000 {
		parallel.For(n, f)
		return
	}
	for i := range n {
		f(i)
	}
}

func (m *boost) Size() (columns, labels int) {
	return len(m.Bins.Cuts), m.Number.labels(max(2, len(m.Start)))
}

func (m *boost) Predict(x [][]float64, _ [][]string) [][]float64 {
	width := len(m.Start)
	sums := grid[int64](len(x), width)
	m.walk(m.Trees, m.Bins.rows(x), func(row, first int, leaves []node) {
		own, k := sums[row], first%width
		for _, n := range leaves {
			own[k] += int64(n[cut])
			if k++; k == width {
				k = 0
			}
		}
	})
	out, scores := make([][]float64, len(x)), make([]float64, width)
	for i := range out {
		for k, sum := range sums[i] {
			scores[k] = m.Start[k] + float64(sum)/million
		}
		out[i] = m.Number.answer(scores)
	}
	return out
}

func (m *boost) check() error {
	if err := errors.Join(m.Bins.check(len(m.Start)), m.Number.check()); err != nil {
		return err
	}
	if !validVectors(len(m.Start), m.Start) {
		return errors.New("its scores are too large")
	}
	for _, t := range m.Trees {
		if err := t.check(len(m.Bins.Cuts)); err != nil {
			return err
		}
	}
	return nil
}
