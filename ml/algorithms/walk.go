package algorithms

import (
	"runtime"
	"slices"
	"sync"
)

// A walker finds the leaf that a row reaches in each tree. It traverses eight trees at once without branching, which avoids
// the branch mispredictions and memory stalls of traversing one tree at a time.
type walker struct {
	once    sync.Once
	batches []treeBatch
}

const lanes = 8

// A treeBatch holds the nodes of up to eight trees, packed into one slice.
type treeBatch struct {
	steps []step
	roots [lanes]step // index of each tree's root in steps
}

// A step is a tree node, packed so that one addition picks the child. It holds the left child's index (upper 32 bits), 255
// minus the split threshold (8 bits), and the feature's index in the row (24 bits). The binned feature value is added to
// the middle field: if it exceeds the threshold, the carry turns the left child's index into the right one's. A leaf is its
// own left child, with a threshold of 255.
type step = uint64

const (
	cutShift, nextShift = 24, 32
	indexMask           = 1<<cutShift - 1
)

func newTreeBatch(trees []tree) (g treeBatch) {
	size := 1
	for _, t := range trees {
		size += len(t)
	}
	g.steps = make([]step, 1, size) // step 0 is a dummy leaf, for batches of fewer than eight trees
	for lane, t := range trees {
		root := len(g.steps)
		g.roots[lane] = step(root)
		for i, n := range t {
			child, limit, index := i, int32(255), int32(0)
			if n[column] > leaf {
				child, limit, index = int(n[next]), n[cut]&255, 2*n[column]
				if n[cut] >= missingLeft {
					limit, index = min(255, limit+1), index+1
				}
			}
			g.steps = append(g.steps, step(root+child)<<nextShift|step(255-limit)<<cutShift|step(index))
		}
	}
	return g
}

// leaves returns the index of the leaf that row reaches in each tree.
func (gr *treeBatch) leaves(row []uint32) [lanes]step {
	steps, r := gr.steps, &gr.roots
	on := func(at step) step { return (steps[at] + step(row[steps[at]&indexMask])) >> nextShift }
	a, b, c, d, e, f, g, h := r[0], r[1], r[2], r[3], r[4], r[5], r[6], r[7] // an array would not stay in registers
	for before := step(0); ; {
		a, b, c, d, e, f, g, h = on(a), on(b), on(c), on(d), on(e), on(f), on(g), on(h)
		sum := a + b + c + d + e + f + g + h // the sum stops growing once every tree has reached a leaf
		if sum == before {
			return [lanes]step{a - r[0], b - r[1], c - r[2], d - r[3], e - r[4], f - r[5], g - r[6], h - r[7]}
		}
		before = sum
	}
}

// preloadedPerRow limits the size of the trees that preload reads. Of larger ones, the rows visit too small a part.
const preloadedPerRow = 50

// preload brings the batch and its trees into the CPU cache by reading them in order. Otherwise each first visit to a node
// waits for the memory, and a forest takes up to twice as long.
func (gr *treeBatch) preload(trees []tree) {
	const stepsPerLine, nodesPerLine = 8, 5 // of 64 bytes
	var sum step
	for i := 0; i < len(gr.steps); i += stepsPerLine {
		sum += gr.steps[i]
	}
	for _, t := range trees {
		for i := 0; i < len(t); i += nodesPerLine {
			sum += step(t[i][column])
		}
	}
	runtime.KeepAlive(sum)
}

// walk finds each row's leaf in every tree. It passes them to the callback in tree order, up to eight at a time: leaves[i]
// belongs to trees[first+i]. The packed trees are cached, so trees must be the same in every call.
func (w *walker) walk(trees []tree, rows [][]uint8, reach func(row, first int, leaves []node)) {
	w.once.Do(func() {
		for some := range slices.Chunk(trees, lanes) {
			w.batches = append(w.batches, newTreeBatch(some))
		}
	})
	const block = 1000 // rows handled per pass, while a batch of trees stays in the CPU cache
	var leaves [lanes]node
	var cells []uint32
	for start := 0; start < len(rows); start += block {
		some, width := rows[start:min(start+block, len(rows))], 2*len(rows[0])
		cells = slices.Grow(cells[:0], len(some)*width)
		for _, row := range some {
			for _, bin := range row { // a split that sends missing values (255) left reads bin+1, where they wrap to 0
				cells = append(cells, uint32(bin)<<cutShift, uint32(bin+1)<<cutShift)
			}
		}
		for k := range w.batches {
			own := trees[k*lanes : min((k+1)*lanes, len(trees))]
			if len(w.batches[k].steps) <= preloadedPerRow*len(some) {
				w.batches[k].preload(own)
			}
			for i := range some {
				indexes := w.batches[k].leaves(cells[i*width:][:width])
				for lane, t := range own {
					leaves[lane] = t[indexes[lane]]
				}
				reach(start+i, k*lanes, leaves[:len(own)])
			}
		}
	}
}
