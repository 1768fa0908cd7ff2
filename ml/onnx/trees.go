package onnx

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// A forest stores a tree ensemble in flat arrays, for speed.
type forest struct {
	roots  []int32
	nodes  []treeNode
	leaves []leafScore
	width  int // minimum number of columns in an input row
	walker walker
}

// A treeNode is a split or a leaf. In a split, yes and no are the indexes of the children, and the test is value <=
// threshold. In a leaf, feature is -1 and forest.leaves[yes:no] are its scores.
type treeNode struct {
	threshold float32
	feature   int32 // 2 * column index, plus 1 if missing values take the "yes" branch
	yes, no   int32
}

// A leafScore is the amount that a leaf adds to the score of one label.
type leafScore struct {
	label int32
	score float32
}

// A branch is a split without its condition: the feature that it tests, and the indexes of its children.
type branch struct {
	feature      int
	yes, no      int32
	missingIsYes bool
}

// negated returns the branch for the opposite condition. Missing values reach the same child as before.
func (b branch) negated() branch { return branch{b.feature, b.no, b.yes, !b.missingIsYes} }

// atMost returns a node with the condition value <= threshold. A missing value (NaN) fails that test. If missingIsYes is
// set, the node reads a second copy of the value, in which forest.add has replaced NaN by -Inf.
func (b branch) atMost(threshold float32) treeNode {
	if b.feature < 0 || b.feature >= maxWork {
		panic(errDamaged)
	}
	n := treeNode{threshold, int32(2 * b.feature), b.yes, b.no}
	if b.missingIsYes {
		n.feature++
	}
	return n
}

// within returns a node for a categorical split. Its condition is that the value lies in one of the ascending intervals
// (bounds[0], bounds[1]], (bounds[2], bounds[3]], and so on. It appends a binary search over the bounds to f.nodes, so that
// prediction needs only one kind of split.
func (f *forest) within(b branch, bounds []float32) treeNode {
	var search func(low, high int) int32
	search = func(low, high int) int32 {
		switch {
		case low == high && low%2 == 1:
			return b.yes
		case low == high:
			return b.no
		}
		middle := (low + high) / 2
		halves := branch{feature: b.feature, yes: search(low, middle), no: search(middle+1, high)}
		f.nodes = append(f.nodes, halves.atMost(bounds[middle]))
		return int32(len(f.nodes) - 1)
	}
	isPresent := branch{feature: b.feature, yes: search(0, len(bounds)), no: b.no}
	if b.missingIsYes {
		isPresent.no = b.yes
	}
	return isPresent.atMost(float32(math.Inf(1))) // only NaN fails this test
}

// compare returns a node that compares the value with x, in one of the modes of ONNX's TreeEnsemble operators.
func (f *forest) compare(b branch, mode string, x float64) treeNode {
	switch mode {
	case "BRANCH_LEQ":
		return b.atMost(below(x, true))
	case "BRANCH_LT":
		return b.atMost(below(x, false))
	case "BRANCH_GT":
		return b.negated().atMost(below(x, true))
	case "BRANCH_GTE":
		return b.negated().atMost(below(x, false))
	case "BRANCH_EQ":
		return f.within(b, []float32{below(x, false), below(x, true)})
	case "BRANCH_NEQ":
		b.missingIsYes = true // NaN differs from every number
		return f.compare(b.negated(), "BRANCH_EQ", x)
	}
	unsupported("trees with " + mode)
	return treeNode{}
}

// add adds the trees' leaf scores to each row's scores. It works on a few trees at a time, which stay in the CPU cache.
//
// It rounds float64 cells to float32 too. scikit-learn's trees do the same, and the exporters store thresholds as float32
// even for float64 inputs, so an unrounded value on a threshold would take the wrong branch.
func (f *forest) add(cells []float64, columns int, scores []float64, labels int) {
	checkWidth(columns >= f.width)
	values := make([]float32, 2*len(cells))
	for i, x := range cells {
		values[2*i], values[2*i+1] = float32(x), float32(x)
		if math.IsNaN(x) {
			values[2*i+1] = float32(math.Inf(-1))
		}
	}
	rows := len(cells) / columns
	for group := range f.walker.roots {
		trees := min(lanes, len(f.roots)-group*lanes)
		for i := range rows {
			leaves := f.walker.leaves(&f.walker.roots[group], values[2*columns*i:2*columns*(i+1)])
			if f.walker.hasScores {
				scores[i*labels] = f.walker.addScores(scores[i*labels], leaves[:trees])
				continue
			}
			for _, leaf := range leaves[:trees] {
				n := &f.nodes[f.walker.nodes[leaf]]
				for _, s := range f.leaves[n.yes:n.no] {
					scores[i*labels+int(s.label)] += float64(s.score)
				}
			}
		}
	}
	for i, s := range scores {
		scores[i] = float64(float32(s)) // round, so that 10 trees of weight float32(0.05) sum to exactly 0.5
	}
}

// children returns the indexes of a split's children, or nil for a leaf.
func (n treeNode) children() []int32 {
	if n.feature < 0 {
		return nil
	}
	return []int32{n.yes, n.no}
}

// check panics if the nodes form a cycle, and sets f.width and f.walker. Categorical splits give a node several parents, so
// it sorts the nodes topologically (Kahn's algorithm).
func (f *forest) check() {
	parents := make([]int32, len(f.nodes))
	for _, n := range f.nodes {
		for _, child := range n.children() {
			parents[child]++
		}
		f.width = max(f.width, int(n.feature)/2+1)
	}
	sorted := make([]int32, 0, len(f.nodes))
	for i, count := range parents {
		if count == 0 {
			sorted = append(sorted, int32(i))
		}
	}
	for i := 0; i < len(sorted); i++ {
		for _, child := range f.nodes[sorted[i]].children() {
			parents[child]--
			if parents[child] == 0 {
				sorted = append(sorted, child)
			}
		}
	}
	if len(sorted) < len(f.nodes) {
		panic(errDamaged)
	}
	f.walker = newWalker(f, sorted)
}

// below returns the largest float32 that is less than x or, if equal is set, less than or equal to x.
func below(x float64, equal bool) float32 {
	y := float32(x)
	if float64(y) > x || float64(y) == x && !equal {
		return math.Nextafter32(y, float32(math.Inf(-1)))
	}
	return y
}

func treeEnsemble(n *node) operator {
	return n.forest("class").classifier(n.labels(), n.list("base_values"), n.transform())
}

// classifier returns an operator that adds base to the trees' scores and applies the named transform.
func (f *forest) classifier(labels, base []float64, transform string) operator {
	if slices.ContainsFunc(f.leaves, func(s leafScore) bool { return s.label < 0 || int(s.label) >= len(labels) }) {
		panic(errUnsupported)
	}
	singleScore := !slices.ContainsFunc(f.leaves, func(s leafScore) bool { return s.label != f.leaves[0].label })
	if singleScore && len(f.leaves) > 0 {
		checkOneScore(labels)
	}
	areProbabilities := transform == "NONE" && !slices.ContainsFunc(f.leaves, func(s leafScore) bool { return s.score < 0 })
	return classifier(labels, len(labels), len(f.nodes), f, func(_, scores []float64) int {
		if singleScore && len(labels) == 2 { // a single score belongs to the second label, even if the file says the first
			score := scores[0] + scores[1]
			if len(base) > 0 {
				score += base[len(base)-1]
			}
			if scores[0], scores[1] = -score, score; areProbabilities {
				scores[0] = max(0, 1-score)
			}
		} else if len(base) == len(scores) {
			floats.Add(scores, base)
		}
		best := floats.MaxIdx(scores)
		transforms[transform](scores)
		return best
	})
}

// forest builds the trees from a TreeEnsemble node. Its attributes are parallel lists: the nodes_* lists have an entry per
// tree node, and those whose names start with prefix ("class" or "target") have an entry per leaf score.
func (n *node) forest(prefix string) *forest {
	trees, ids := n.list("nodes_treeids"), n.list("nodes_nodeids")
	if len(ids) > len(n.list("nodes_values")) { // before allocating: an ID takes only one byte in the file
		panic(errUnsupported)
	}
	indexes := make(map[[2]float64]int32, len(ids)) // maps (tree ID, node ID) to an index in f.nodes
	f := &forest{nodes: make([]treeNode, len(ids))}
	hasRoot := map[float64]bool{}
	for i, id := range ids {
		indexes[[2]float64{trees[i], id}] = int32(i)
		if !hasRoot[trees[i]] {
			hasRoot[trees[i]] = true
			f.roots = append(f.roots, int32(i))
		}
	}
	index := func(tree, id float64) int32 {
		i, ok := indexes[[2]float64{tree, id}]
		if !ok {
			panic(errUnsupported)
		}
		return i
	}

	features, thresholds, modes := n.list("nodes_featureids"), n.list("nodes_values"), n.list("nodes_modes")
	yes, no, missing := n.list("nodes_truenodeids"), n.list("nodes_falsenodeids"), n.list("nodes_missing_value_tracks_true")
	for i := range ids {
		t := treeNode{feature: -1}
		if mode := n.strings.text(modes[i]); mode != "LEAF" {
			b := branch{int(features[i]), index(trees[i], yes[i]), index(trees[i], no[i]), missing != nil && missing[i] != 0}
			t = f.compare(b, mode, thresholds[i])
		}
		f.nodes[i] = t
	}
	f.addLeafScores(n, prefix, index)
	f.check()
	return f
}

// addLeafScores reads the leaf scores from n's attributes and stores them in f.leaves, grouped by leaf.
func (f *forest) addLeafScores(n *node, prefix string, index func(tree, id float64) int32) {
	trees, ids := n.list(prefix+"_treeids"), n.list(prefix+"_nodeids")
	labels, scores := n.list(prefix+"_ids"), n.list(prefix+"_weights")
	ofLeaf := make([][]leafScore, len(f.nodes))
	for i, id := range ids {
		leaf := index(trees[i], id)
		if f.nodes[leaf].feature >= 0 {
			panic(errUnsupported)
		}
		if scores[i] != 0 {
			ofLeaf[leaf] = append(ofLeaf[leaf], leafScore{int32(labels[i]), float32(scores[i])})
		}
	}
	for i, own := range ofLeaf {
		if t := &f.nodes[i]; t.feature < 0 {
			t.yes, t.no = int32(len(f.leaves)), int32(len(f.leaves)+len(own))
			f.leaves = append(f.leaves, own...)
		}
	}
}
