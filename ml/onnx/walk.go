package onnx

import "slices"

// lanes is how many trees a row descends at once. Their steps are independent and have no branch to mispredict, so the
// CPU overlaps them.
const lanes = 8

// A walker holds a forest's nodes in the form for that. Each child comes after its parents.
type walker struct {
	steps []step
	nodes []int32         // the index of each step in forest.nodes
	roots [][lanes]uint32 // the last group repeats a tree if it has too few

	// hasScores says that the threshold of each leaf is its only score, for label 0. That is usual in regression and
	// binary classification, and spares three look-ups for each tree.
	hasScores bool
}

// A step is a treeNode with the indexes of its "no" and "yes" children in an array. A leaf is its own child.
type step struct {
	threshold float32
	feature   uint32
	children  [2]uint32
}

// newWalker takes the indexes of f's nodes in topological order.
func newWalker(f *forest, sorted []int32) walker {
	position := make([]uint32, len(sorted))
	for i, node := range sorted {
		position[node] = uint32(i)
	}
	w := walker{steps: make([]step, len(sorted)), nodes: sorted, hasScores: true}
	for i, n := range f.nodes {
		s := step{children: [2]uint32{position[i], position[i]}}
		switch {
		case n.feature >= 0:
			s = step{n.threshold, uint32(n.feature), [2]uint32{position[n.no], position[n.yes]}}
		case n.no == n.yes+1 && f.leaves[n.yes].label == 0:
			s.threshold = f.leaves[n.yes].score
		case n.no > n.yes:
			w.hasScores = false
		}
		w.steps[position[i]] = s
	}
	for trees := range slices.Chunk(f.roots, lanes) {
		var roots [lanes]uint32
		for lane := range roots {
			roots[lane] = position[trees[lane%len(trees)]]
		}
		w.roots = append(w.roots, roots)
	}
	return w
}

// addScores needs w.hasScores.
func (w *walker) addScores(sum float64, leaves []uint32) float64 {
	for _, leaf := range leaves {
		sum += float64(w.steps[leaf].threshold)
	}
	return sum
}

// leaves returns the last step of row from each root.
func (w *walker) leaves(r *[lanes]uint32, row []float32) [lanes]uint32 {
	steps := w.steps
	next := func(at uint32) uint32 {
		s := &steps[at]
		child := 0
		if row[s.feature] <= s.threshold {
			child = 1
		}
		return s.children[child&1]
	}
	a, b, c, d, e, f, g, h := r[0], r[1], r[2], r[3], r[4], r[5], r[6], r[7] // an array would not stay in registers
	for before := uint32(0); ; {
		a, b, c, d, e, f, g, h = next(a), next(b), next(c), next(d), next(e), next(f), next(g), next(h)
		sum := a + b + c + d + e + f + g + h // it grows until every tree has reached a leaf
		if sum == before {
			return [lanes]uint32{a, b, c, d, e, f, g, h}
		}
		before = sum
	}
}
