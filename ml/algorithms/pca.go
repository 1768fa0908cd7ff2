package algorithms

import (
	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/mat"
)

// axes are principal components (PCA), stored as the columns of a matrix. Features are often correlated, so a few components
// capture most of the distance between two points. Projecting never increases a distance, so a search can skip any point that
// is too far away in the projection.
type axes blas64.General

// principalAxes returns the principal components of the row-major points x, or none if they would not speed up a search.
func principalAxes(x []float64, width int) axes {
	const (
		explained = 0.8  // share of the variance that the components must explain
		enough    = 1000 // number of points sampled
		wide      = 100  // with more columns than this, the sample is too small
	)
	if width > wide {
		return axes{}
	}
	var some, vectors mat.Dense
	every := len(x) / width / enough
	some.SetRawMatrix(blas64.General{Rows: enough, Cols: width, Stride: every * width, Data: x})
	var svd mat.SVD
	if !svd.Factorize(&some, mat.SVDThinV) {
		return axes{}
	}
	svd.VTo(&vectors)
	spreads := svd.Values(nil)
	floats.Mul(spreads, spreads)
	n, part, all := 0, 0.0, floats.Sum(spreads)
	for ; n < width && part <= explained*all; n++ {
		part += spreads[n]
	}
	a := axes(vectors.RawMatrix())
	if a.Cols = (n + 3) / 4 * 4; 3*a.Cols > 2*width { // round up to a multiple of 4, which is fastest
		return axes{}
	}
	return a
}

// project projects points onto the axes. Without axes, it returns x unchanged.
func (a axes) project(x []float64) []float64 {
	if a.Cols == 0 {
		return x
	}
	rows := len(x) / a.Rows
	out := make([]float64, rows*a.Cols)
	blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, blas64.General{Rows: rows, Cols: a.Rows, Stride: a.Rows, Data: x}, blas64.General(a),
		0, blas64.General{Rows: rows, Cols: a.Cols, Stride: a.Cols, Data: out})
	return out
}
