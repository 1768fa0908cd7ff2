package onnx

import (
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// A forest is the trees of one model in flat arrays, which is what makes it fast.
type forest struct {
	roots  []int32
	nodes  []treeNode
	leaves []share
	width  int // how many columns a row needs
}

// A treeNode sends a row to the node yes if its feature is at most limit, else to no. A leaf has the feature -1, and
// yes and no are the start and the end of its shares.
type treeNode struct {
	limit   float32
	feature int32 // see split
	yes, no int32
}

// A share is what a leaf adds to the score of a label.
type share struct {
	label int32
	score float32
}

// split sets what an inner node asks. A missing number compares as false, so it goes to no. Where it must go to yes
// instead, the node looks at a copy of the row in which missing numbers are very small.
func (n *treeNode) split(feature int, limit float32, missingIsYes bool) {
	n.feature, n.limit = int32(2*feature), limit
	if missingIsYes {
		n.feature++
	}
}

// add adds up the scores of some rows. It takes all rows through one tree after the other, so that the tree stays in
// the cache of the processor.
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
				next, yes := n.no, n.yes // read both first: then the processor need not guess
				if row[n.feature] <= n.limit {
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
		scores[i] = float64(float32(s)) // 10 of 20 trees are half of them, although 0.05 is a bit more with 32 bits
	}
}

// check makes sure that every way through the trees ends: no node may be reached from two others. It also finds the width.
func (f *forest) check() {
	reached := make([]bool, len(f.nodes))
	reach := func(i int32) {
		if reached[i] {
			panic(errMisfit)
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

// below returns the largest number of 32 bits that is not above x, or that is below x.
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

// classifier adds base to the scores of the trees, and turns them into probabilities.
func (f *forest) classifier(labels, base []float64, transform string) operator {
	if slices.ContainsFunc(f.leaves, func(s share) bool { return s.label < 0 || int(s.label) >= len(labels) }) {
		panic(errMisfit)
	}
	one := !slices.ContainsFunc(f.leaves, func(s share) bool { return s.label != f.leaves[0].label })
	if one && len(f.leaves) > 0 {
		checkOneScore(labels)
	}
	areProbabilities := transform == "NONE" && !slices.ContainsFunc(f.leaves, func(s share) bool { return s.score < 0 })
	return classifier(labels, len(labels), len(f.nodes), f, func(_, scores []float64) int {
		if one && len(labels) == 2 { // the only score speaks for the second label, also where the file gives it to the first
			score := scores[0] + scores[1]
			if len(base) > 0 {
				score += base[len(base)-1]
			}
			if scores[0], scores[1] = -score, score; areProbabilities {
				scores[0] = max(0, 1-score)
			}
		} else if len(base) == len(scores) {
			for i, x := range base {
				scores[i] += x
			}
		}
		best := floats.MaxIdx(scores)
		transforms[transform](scores)
		return best
	})
}

// forest reads the trees from the lists of a node: they have one entry for each tree node, and one for each share.
// The names of the latter begin with the word class or target.
func (n *node) forest(shares string) *forest {
	trees, ids := n.list("nodes_treeids"), n.list("nodes_nodeids")
	places := make(map[[2]float64]int32, len(ids)) // by tree and id
	f := &forest{nodes: make([]treeNode, len(ids))}
	for i, id := range ids {
		places[[2]float64{trees[i], id}] = int32(i)
		if i == 0 || trees[i] != trees[i-1] {
			f.roots = append(f.roots, int32(i))
		}
	}
	place := func(tree, id float64) int32 {
		i, ok := places[[2]float64{tree, id}]
		if !ok {
			panic(errMisfit)
		}
		return i
	}

	features, limits, modes := n.list("nodes_featureids"), n.list("nodes_values"), n.list("nodes_modes")
	yes, no, missing := n.list("nodes_truenodeids"), n.list("nodes_falsenodeids"), n.list("nodes_missing_value_tracks_true")
	for i := range f.nodes {
		t, mode := &f.nodes[i], n.words.text(modes[i])
		if mode == "LEAF" {
			t.feature = -1
			continue
		}
		t.yes, t.no = place(trees[i], yes[i]), place(trees[i], no[i])
		if mode != "BRANCH_LEQ" && mode != "BRANCH_LT" {
			unsupported("trees with " + mode)
		}
		t.split(int(features[i]), below(limits[i], mode == "BRANCH_LEQ"), missing != nil && missing[i] != 0)
	}
	f.check()
	f.addShares(n, shares, place)
	return f
}

// addShares sorts the shares by leaf.
func (f *forest) addShares(n *node, shares string, place func(tree, id float64) int32) {
	trees, ids := n.list(shares+"_treeids"), n.list(shares+"_nodeids")
	labels, scores := n.list(shares+"_ids"), n.list(shares+"_weights")
	ofLeaf := make([][]share, len(f.nodes))
	for i, id := range ids {
		leaf := place(trees[i], id)
		if f.nodes[leaf].feature >= 0 {
			panic(errMisfit)
		}
		if scores[i] != 0 {
			ofLeaf[leaf] = append(ofLeaf[leaf], share{int32(labels[i]), float32(scores[i])})
		}
	}
	for i, own := range ofLeaf {
		if t := &f.nodes[i]; t.feature < 0 {
			t.yes, t.no = int32(len(f.leaves)), int32(len(f.leaves)+len(own))
			f.leaves = append(f.leaves, own...)
		}
	}
}
