package algorithms

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"
)

// forest is a random forest: many trees, each grown on a random draw of the rows, where each node
// may choose only among a few random columns. The prediction is the mean of the trees.
type forest struct {
	Bins    bins      `json:"bins"`
	Weights []float64 `json:"weights"` // class weights; above 1 for rare labels
	Trees   []tree    `json:"trees"`
	Number  *scale    `json:"number,omitempty"`
	walker
}

// A leaf stores a label's share of its rows as an integer, from 0 to full (100 %).
const full = 10_000

func (m *forest) fit(ctx context.Context, d Data, o Options) error {
	*m = forest{Bins: newBins(d, missing), Weights: rareWeights(d, o.NoClassWeights), Number: d.scale}
	m.Trees = make([]tree, int(o.Params["n_estimators"]))
	codes, minLeaf := m.Bins.columns(d.X), int(o.Params["min_samples_leaf"])
	if minLeaf > 0 {
		return m.grow(ctx, d, codes, minLeaf, o)
	}
	minLeaf = max(2, len(d.X)/100_000) // tiny leaves only bloat the trees of a large table
	d.X = nil                          // only the binned copy is needed now, so let X be collected
	for {
		err := m.grow(ctx, d, codes, minLeaf, o)
		if !errors.Is(err, ErrTooLarge) || minLeaf > 100 {
			return err
		}
		minLeaf *= 2 // the forest was too large: retry with smaller trees, which are nearly as good
	}
}

// grow grows all trees, whose leaves have minLeaf rows or more.
func (m *forest) grow(ctx context.Context, d Data, codes [][]uint8, minLeaf int, o Options) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i := range m.Trees {
		g.Go(func() error {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			random := rand.New(rand.NewPCG(o.Seed, uint64(i)))
			grower := forestGrower{bins: codes, minLeaf: minLeaf, maxDepth: int(o.Params["max_depth"]), random: random}
			if d.Numbers != nil {
				grower.maxFeatures = (len(codes) + 1) / 2
				grower.criterion = &squaredError{minLeaf: minLeaf, numbers: d.Numbers}
			} else {
				grower.maxFeatures = int(math.Sqrt(float64(len(codes))))
				grower.criterion = newGini(d.Labels, minLeaf, random)
			}
			m.Trees[i] = slices.Clone(grower.grow(bootstrap(d, random))) // Clone drops the spare capacity
			// Estimate the size of the forest from this tree.
			if o.tooLarge(len(m.Trees) * len(m.Trees[i]) * len(node{})) {
				return ErrTooLarge
			}
			return nil
		})
	}
	return g.Wait()
}

// forestGrower grows one tree.
type forestGrower struct {
	bins        [][]uint8 // binned features, indexed by column and row
	minLeaf     int
	maxDepth    int // 0: no limit
	maxFeatures int // how many columns a node may choose from
	random      *rand.Rand
	criterion   criterion
	order       []int32 // column indexes, partly reshuffled at each node
}

func (g *forestGrower) grow(samples []sample) tree {
	for j := range g.bins {
		g.order = append(g.order, int32(j))
	}
	type open struct {
		at      int32
		depth   int
		samples []sample
	}
	t := tree{{leaf}}
	for todo := []open{{0, 0, samples}}; len(todo) > 0; {
		o := todo[len(todo)-1]
		todo = todo[:len(todo)-1]
		n, rows, alike := g.criterion.leaf(o.samples)
		t[o.at] = n
		if alike || rows < 2*g.minLeaf || g.maxDepth > 0 && o.depth == g.maxDepth {
			continue
		}
		if c := g.choose(o.samples); c.gain > 0 {
			left := t.split(o.at, c)
			middle := partition(o.samples, g.bins[c.column], c.cut)
			todo = append(todo, open{left + 1, o.depth + 1, o.samples[middle:]}, open{left, o.depth + 1, o.samples[:middle]})
		}
	}
	return t
}

// choose returns the best split among maxFeatures random columns. It tries more columns if none of them can be split.
func (g *forestGrower) choose(samples []sample) candidate {
	best := candidate{}
	for i := range g.order {
		if i >= g.maxFeatures && best.gain > 0 {
			break
		}
		j := i + g.random.IntN(len(g.order)-i)
		g.order[i], g.order[j] = g.order[j], g.order[i]
		g.criterion.try(g.order[i], g.bins[g.order[i]], samples, &best)
	}
	return best
}

// bootstrap draws a bootstrap sample: as many rows as d has, with replacement.
func bootstrap(d Data, random *rand.Rand) []sample {
	times := make([]uint16, len(d.Y)+len(d.Numbers))
	for range times {
		times[random.IntN(len(times))]++
	}
	samples := make([]sample, 0, len(times))
	for i, n := range times {
		if n > 0 {
			samples = append(samples, sample{int32(i), uint16(d.Label(i)), n})
		}
	}
	return samples
}

func (m *forest) Size() (columns, labels int) {
	return len(m.Bins.Cuts), m.Number.labels(len(m.Weights))
}

func (m *forest) Predict(x [][]float64, _ [][]string) [][]float64 {
	width := max(1, len(m.Weights))
	sums, out := grid[int64](len(x), width), grid[float64](len(x), width)
	m.walk(m.Trees, m.Bins.rows(x), func(row, _ int, leaves []node) {
		own := sums[row]
		for _, n := range leaves {
			if m.Number != nil {
				own[0] += int64(n[cut])
				continue
			}
			own[n[cut]] += int64(n[next])
			own[leaf-n[column]] += int64(full - n[next])
		}
	})
	for i, p := range out {
		if m.Number != nil {
			p[0] = float64(sums[i][0]) / million / float64(len(m.Trees))
			out[i] = m.Number.answer(p)
			continue
		}
		sum := 0.0
		for k, w := range m.Weights {
			p[k] = w * float64(sums[i][k])
			sum += p[k]
		}
		for k := range p {
			p[k] /= sum
		}
	}
	return out
}

func (m *forest) check() error {
	if err := errors.Join(m.Bins.check(max(1, len(m.Weights))), m.Number.check()); err != nil {
		return err
	}
	labels := int32(len(m.Weights))
	if len(m.Trees) == 0 || m.Number == nil && (labels == 0 || !validVectors(len(m.Weights), m.Weights) || slices.Min(m.Weights) < 1) {
		return errors.New("it has no trees, or no weights")
	}
	for _, t := range m.Trees {
		if err := t.check(len(m.Bins.Cuts)); err != nil {
			return err
		}
		for _, n := range t {
			if m.Number == nil && n[column] <= leaf && (n[column] < leaf-labels+1 || n[cut] < 0 || n[cut] >= labels || n[next] < 0 || n[next] > full) {
				return errors.New("a leaf has no class")
			}
		}
	}
	return nil
}
