package algorithms

import (
	"slices"
	"sync"
)

// A walker finds the leaves of rows. It walks eight trees at once, and without a branch: in a single tree the
// processor would have to guess the way at each node, or wait for each step.
type walker struct {
	once   sync.Once
	groves []grove
}

const lanes = 8

// A grove is the nodes of eight trees as steps, one tree after the other.
type grove struct {
	steps []step
	roots [lanes]step // the place of each tree among the steps
}

// A step has the place of its left child in the upper 32 bits, then 255 minus its cut in 8, and then its place in
// a row. Adding a bin above the cut carries over to the right child. A leaf is its own left child, with a cut of 255.
type step = uint64

const (
	cutShift, nextShift = 24, 32
	placeMask           = 1<<cutShift - 1
)

func newGrove(trees []tree) (g grove) {
	size := 1
	for _, t := range trees {
		size += len(t)
	}
	g.steps = make([]step, 1, size) // a lane without a tree stays in this leaf
	for lane, t := range trees {
		root := len(g.steps)
		g.roots[lane] = step(root)
		for i, n := range t {
			child, limit, place := i, int32(255), int32(0)
			if n[column] > leaf {
				child, limit, place = int(n[next]), n[cut]&255, 2*n[column]
				if n[cut] >= missingLeft {
					limit, place = min(255, limit+1), place+1
				}
			}
			g.steps = append(g.steps, step(root+child)<<nextShift|step(255-limit)<<cutShift|step(place))
		}
	}
	return g
}

// leaves returns the place of the leaf in each tree.
func (gr *grove) leaves(row []uint32) [lanes]step {
	steps, r := gr.steps, &gr.roots
	on := func(at step) step { return (steps[at] + step(row[steps[at]&placeMask])) >> nextShift }
	a, b, c, d, e, f, g, h := r[0], r[1], r[2], r[3], r[4], r[5], r[6], r[7] // an array would not stay in registers
	for before := step(0); ; {
		a, b, c, d, e, f, g, h = on(a), on(b), on(c), on(d), on(e), on(f), on(g), on(h)
		sum := a + b + c + d + e + f + g + h // it grows until all are in a leaf
		if sum == before {
			return [lanes]step{a - r[0], b - r[1], c - r[2], d - r[3], e - r[4], f - r[5], g - r[6], h - r[7]}
		}
		before = sum
	}
}

// walk calls reach with the leaves of a row in some trees, of which it names the first. A row meets the trees in their
// order. They must be the same in each call.
func (w *walker) walk(trees []tree, rows [][]uint8, reach func(row, first int, leaves []node)) {
	w.once.Do(func() {
		for some := range slices.Chunk(trees, lanes) {
			w.groves = append(w.groves, newGrove(some))
		}
	})
	const block = 1000 // rows, for which a grove stays in the processor's cache
	var leaves [lanes]node
	var cells []uint32
	for start := 0; start < len(rows); start += block {
		some, width := rows[start:min(start+block, len(rows))], 2*len(rows[0])
		cells = slices.Grow(cells[:0], len(some)*width)
		for _, row := range some {
			for _, bin := range row { // each twice: with missing as the last bin, and as the first one
				cells = append(cells, uint32(bin)<<cutShift, uint32(bin+1)<<cutShift)
			}
		}
		for k := range w.groves {
			own := trees[k*lanes : min((k+1)*lanes, len(trees))]
			for i := range some {
				places := w.groves[k].leaves(cells[i*width:][:width])
				for lane, t := range own {
					leaves[lane] = t[places[lane]]
				}
				reach(start+i, k*lanes, leaves[:len(own)])
			}
		}
	}
}
