package algorithms

import "errors"

// A tree is a list of nodes, the root first. Each inner node splits on the bin of one column.
type tree []node

// A node is an array, to keep its JSON short. An inner node is {column, cut, index of the left child}; the right child
// follows the left one. A row goes left if its bin is at most the cut. A cut with missingLeft added also sends missing
// values left. A leaf has a negative column, and each algorithm defines what its numbers mean.
type node [3]int32

const (
	column = iota
	cut
	next
)

const (
	leaf        = -1
	missingLeft = 256 // flag added to a cut: missing values go left
)

// split turns the leaf at index at into an inner node with two new leaves, and returns the left one's index.
func (t *tree) split(at int32, c candidate) int32 {
	left := int32(len(*t))
	(*t)[at] = node{c.column, c.cut, left}
	*t = append(*t, node{leaf}, node{leaf})
	return left
}

// A candidate is a possible split: a column, a threshold and the resulting gain.
type candidate struct {
	column, cut int32
	gain        float64
}

func goesLeft(bin uint8, cut int32) bool {
	return int32(bin) <= cut&255 || bin == missing && cut >= missingLeft
}

// partition moves the samples that go left to the front, and returns how many they are.
func partition(samples []sample, bins []uint8, cut int32) int {
	n := 0
	for i, s := range samples {
		if goesLeft(bins[s.row], cut) {
			samples[i], samples[n] = samples[n], s
			n++
		}
	}
	return n
}

// check rejects a tree with an index out of range, or with a child before its parent, which could make prediction loop
// forever.
func (t tree) check(columns int) error {
	if len(t) == 0 {
		return errors.New("a tree is empty")
	}
	for i, n := range t {
		if n[column] <= leaf {
			continue
		}
		if int(n[column]) >= columns || int(n[next]) <= i || int(n[next]) >= len(t)-1 {
			return errors.New("a tree has an invalid node")
		}
	}
	return nil
}
