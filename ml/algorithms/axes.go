package algorithms

import (
	"gonum.org/v1/gonum/blas"
	"gonum.org/v1/gonum/blas/blas64"
	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/mat"
)

// axes are the directions in which points differ most, as the columns of a matrix. The columns of a table often
// say the same, so that a few axes have most of the distance between two points. They never have more than the
// distance itself.
type axes blas64.General

// mainAxes finds the axes of many points, which are one after the other in x. There are none if they would not help.
func mainAxes(x []float64, width int) axes {
	const (
		most   = 0.8  // of the squared distances
		enough = 1000 // points to find the axes
		wide   = 100  // columns; then so few points are not enough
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
	for ; n < width && part <= most*all; n++ {
		part += spreads[n]
	}
	a := axes(vectors.RawMatrix())
	if a.Cols = (n + 3) / 4 * 4; 3*a.Cols > 2*width { // four at a time are quickest
		return axes{}
	}
	return a
}

// along returns where points are along the axes. Without axes, they stay as they are.
func (a axes) along(x []float64) []float64 {
	if a.Cols == 0 {
		return x
	}
	rows := len(x) / a.Rows
	out := make([]float64, rows*a.Cols)
	blas64.Gemm(blas.NoTrans, blas.NoTrans, 1, blas64.General{Rows: rows, Cols: a.Rows, Stride: a.Rows, Data: x}, blas64.General(a),
		0, blas64.General{Rows: rows, Cols: a.Cols, Stride: a.Cols, Data: out})
	return out
}
