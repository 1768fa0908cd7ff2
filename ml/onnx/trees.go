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

// split sets an inner node's condition. A missing value (NaN) fails the test value <= threshold, so it takes the "no" branch.
// If missingIsYes is set, the node reads a second copy of the value, in which forest.add has replaced NaN by -Inf.
func (n *treeNode) split(feature int, threshold float32, missingIsYes bool) {
	n.feature, n.threshold = int32(2*feature), threshold
	if missingIsYes {
		n.feature++
	}
}

// add adds the trees' leaf scores to each row's scores. It works tree by tree, so that a tree stays in the CPU cache.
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
	for _, root := range f.roots {
		for i := range rows {
			row, n := values[2*columns*i:2*columns*(i+1)], &f.nodes[root]
			for n.feature >= 0 {
				next, yes := n.no, n.yes // load both first, so that the compiler can avoid a branch
				if row[n.feature] <= n.threshold {
					next = yes
				}
				n = &f.nodes[next]
			}
			for _, s := range f.leaves[n.yes:n.no] {
				scores[i*labels+int(s.label)] += float64(s.score)
			}
		}
	}
	for i, s := range scores {
		scores[i] = float64(float32(s)) // round, so that 10 trees of weight float32(0.05) sum to exactly 0.5
	}
}

// check rules out cycles by panicking if any node has two parents. It also sets f.width.
func (f *forest) check() {
	reached := make([]bool, len(f.nodes))
	reach := func(i int32) {
		if reached[i] {
			panic(errUnsupported)
		}
		reached[i] = true
	}
	for _, root := range f.roots {
		reach(root)
	}
	for _, n := range f.nodes {
		if n.feature >= 0 {
			reach(n.yes)
			reach(n.no)
			f.width = max(f.width, int(n.feature)/2+1)
		}
	}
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
	indexes := make(map[[2]float64]int32, len(ids)) // maps (tree ID, node ID) to an index in f.nodes
	f := &forest{nodes: make([]treeNode, len(ids))}
	for i, id := range ids {
		indexes[[2]float64{trees[i], id}] = int32(i)
		if i == 0 || trees[i] != trees[i-1] {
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
	for i := range f.nodes {
		t, mode := &f.nodes[i], n.strings.text(modes[i])
		if mode == "LEAF" {
			t.feature = -1
			continue
		}
		t.yes, t.no = index(trees[i], yes[i]), index(trees[i], no[i])
		if mode != "BRANCH_LEQ" && mode != "BRANCH_LT" {
			unsupported("trees with " + mode)
		}
		t.split(int(features[i]), below(thresholds[i], mode == "BRANCH_LEQ"), missing != nil && missing[i] != 0)
	}
	f.check()
	f.addLeafScores(n, prefix, index)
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
