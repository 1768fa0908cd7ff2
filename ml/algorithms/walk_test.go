package algorithms

import (
	"math/rand/v2"
	"testing"
)

// plainLeaf is the obvious way through one tree.
func plainLeaf(t tree, row []uint8) node {
	n := t[0]
	for n[column] > leaf {
		if goesLeft(row[n[column]], n[cut]) {
			n = t[n[next]]
		} else {
			n = t[n[next]+1]
		}
	}
	return n
}

func TestBatchedTreeWalkMatchesNaiveTraversal(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 1))
	bins := []uint8{0, 1, 2, 127, 128, 253, 254, missing}
	bin := func() uint8 { return bins[random.IntN(len(bins))] }
	trees := make([]tree, 2*lanes+3)
	for k := range trees {
		trees[k] = tree{{leaf}}
		for range 10 * k {
			if at := random.IntN(len(trees[k])); trees[k][at][column] == leaf {
				trees[k].split(int32(at), candidate{column: random.Int32N(5), cut: int32(bin()) + missingLeft*random.Int32N(2)})
			}
		}
		for at := range trees[k] {
			if trees[k][at][column] == leaf {
				trees[k][at][cut] = int32(at)
			}
		}
	}
	rows := make([][]uint8, 2100)
	for i := range rows {
		rows[i] = []uint8{bin(), bin(), bin(), bin(), bin()}
	}
	met := 0
	new(walker).walk(trees, rows, func(row, first int, leaves []node) {
		for lane, got := range leaves {
			if want := plainLeaf(trees[first+lane], rows[row]); got != want {
				t.Fatalf("%v in tree %d: got %v, want %v", rows[row], first+lane, got, want)
			}
			met++
		}
	})
	if met != len(trees)*len(rows) {
		t.Errorf("%d leaves for %d trees and %d rows", met, len(trees), len(rows))
	}
}
