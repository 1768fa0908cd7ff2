package weight_test

import (
	"slices"
	"testing"

	"gonum.org/v1/gonum/floats"

	"caucus/node/vote/weight"
)

func TestEqualClustersGiveTheSameLocationWithoutDistances(t *testing.T) {
	groups := []weight.Centroid{{Rows: 5, Means: []float64{0.1}}, {Rows: 40, Means: []float64{0.7}}}
	space := weight.NewSpace([]int{0}, slices.Repeat([]weight.MemberData{{Has: []bool{true}, Centroids: groups}}, 3))
	flat := func(l weight.Location) []float64 {
		return slices.Concat(l.Similarity, l.Weights, l.Density, []float64{l.OwnDensity})
	}
	for _, cell := range []weight.Cell{{}, {Known: true}, {Known: true, X: 9}} {
		rows := [][]weight.Cell{{cell}}
		got := locate(space, rows, nil)[0]
		want := locate(space, rows, []int{-1})[0] // for training rows, it always computes the distances
		if !floats.EqualApprox(flat(got), flat(want), 1e-14) {
			t.Errorf("%v: got %v, want %v", cell, got, want)
		}
	}
}
