package algorithms

import (
	"cmp"
	"context"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
	"gonum.org/v1/gonum/mat"
	"gonum.org/v1/gonum/optimize"
)

// regression fits the weights of a linear model. Each weight has a Gaussian prior: the smaller its variance, the more the
// weight shrinks towards 0.
//
// The variances are learnt too, so that the weights of uninformative columns shrink to nearly 0. The method, MacKay's
// evidence maximisation, needs no held-out rows. scikit-learn's BayesianRidge and ARDRegression also use it.
type regression struct {
	data      Data
	rows      [][]input
	common    []input   // the inputs that most rows share
	sparse    [][]input // rows minus common
	width     int
	isSegment []bool    // whether each input is a spline segment
	priors    []float64 // prior variance of each input's weight
	weights   []float64 // like scikit-learn's coef_, flattened: a row per label, or one row if binary or regression
	noise     float64   // residual variance, for regression
	hessians  []float64 // second derivative of each row's loss; small if its prediction is confident
}

func newRegression(d Data, in inputs) *regression {
	r := &regression{data: d, width: in.width(), isSegment: in.segments(), noise: 1, hessians: make([]float64, len(d.X))}
	r.priors, r.weights = make([]float64, r.width), make([]float64, r.width*scoreCount(d.Labels))
	r.priors[0] = 25 // a weak prior; without any, the intercept of a label with no rows would go to minus infinity
	var row []input
	for _, x := range d.X {
		row = in.transform(row[:0], x)
		r.rows = append(r.rows, slices.Clone(row))
	}
	r.common = commonInputs(r.rows, r.width)
	r.sparse = subtractInputs(r.rows, r.common, r.width)
	return r
}

// fit finds the weights. The argument prior is the prior variance of every weight, or 0 to learn the variances from the
// data.
func (r *regression) fit(ctx context.Context, prior float64) error {
	for j := 1; j < r.width; j++ {
		r.priors[j] = cmp.Or(prior, r.defaultPrior(r.isSegment[j]))
	}
	if err := r.solve(ctx); err != nil || prior > 0 {
		return err
	}
	// Run two rounds, and more only while the error falls quickly. Further rounds would overfit the priors on a small table.
	for round, before := 0, 0.0; round < 2 || r.noise < 0.75*before; round++ {
		before = r.noise
		r.learnPriors()
		if err := r.solve(ctx); err != nil {
			return err
		}
	}
	return nil
}

// defaultPrior returns the initial prior variance. It is small for spline segments, since most effects are nearly linear.
func (r *regression) defaultPrior(isSegment bool) float64 {
	prior := 0.3
	if r.data.Numbers != nil {
		prior /= 10
	}
	if isSegment {
		prior *= 0.05
	}
	return prior
}

// solve minimises the loss with L-BFGS, keeping the priors fixed.
func (r *regression) solve(ctx context.Context) error {
	units := r.preconditioner()
	gradient, start := make([]float64, len(units)), make([]float64, len(units))
	problem := optimize.Problem{
		Func: func(x []float64) float64 {
			floats.MulTo(r.weights, x, units)
			return r.loss(gradient)
		},
		Grad:   func(to, _ []float64) { floats.MulTo(to, gradient, units) }, // gonum calls Grad right after Func, with the same x
		Status: func() (optimize.Status, error) { return optimize.NotTerminated, ctx.Err() },
	}
	settings := &optimize.Settings{FuncEvaluations: 100, GradientThreshold: 0.05}
	// gonum reports a stalled line search as an error, but the result is still usable.
	result, err := optimize.Minimize(problem, floats.DivTo(start, r.weights, units), settings, &optimize.LBFGS{Store: 8, Linesearcher: &optimize.MoreThuente{}})
	if result == nil {
		return err
	}
	problem.Func(result.X)
	return ctx.Err()
}

// preconditioner returns a scale for each weight that evens out the curvature of the loss, so that L-BFGS converges much faster.
func (r *regression) preconditioner() []float64 {
	r.loss(make([]float64, len(r.weights))) // called only to fill r.hessians
	units := r.diagonal()
	for j, h := range units {
		units[j] = 1 / math.Sqrt(h+1/r.priors[j])
	}
	return slices.Repeat(units, len(r.weights)/r.width)
}

// diagonal returns the diagonal of the loss's Hessian matrix, without the priors.
func (r *regression) diagonal() []float64 {
	sums := make([]float64, r.width)
	for i, row := range r.rows {
		for _, in := range row {
			sums[in.index] += r.hessians[i] * float64(in.value*in.value)
		}
	}
	return sums
}

// loss returns the regularised loss of the current weights. It also fills gradient and r.hessians.
func (r *regression) loss(gradient []float64) (loss float64) {
	for j, w := range r.weights {
		gradient[j] = w / r.priors[j%r.width]
		loss += w * gradient[j] / 2
	}
	scores, p := make([]float64, len(r.weights)/r.width), []float64{0}
	commonScores, slopes := make([]float64, len(scores)), make([]float64, len(scores))
	for k := range scores {
		commonScores[k] = dot(r.weights[k*r.width:], r.common)
	}
	for i, row := range r.sparse {
		for k := range scores {
			scores[k] = commonScores[k] + dot(r.weights[k*r.width:], row)
		}
		if r.data.Numbers != nil {
			off := scores[0] - r.data.Numbers[i]
			loss += off * off / r.noise / 2
			p[0], r.hessians[i] = off/r.noise, 1/r.noise
		} else {
			p = softmax(p[:0], scores)
			loss -= math.Log(p[r.data.Y[i]] + 1e-300)
			r.hessians[i] = (1 - floats.Dot(p, p)) / float64(len(p))
			p[r.data.Y[i]]--
		}
		for k := range scores {
			slope := p[scoreLabel(k, r.data.Labels)]
			addScaled(gradient[k*r.width:], slope, row)
			slopes[k] += slope
		}
	}
	for k, slope := range slopes {
		addScaled(gradient[k*r.width:], slope, r.common)
	}
	return loss
}

// addScaled adds a multiple of a sparse row to sums.
func addScaled(sums []float64, factor float64, row []input) {
	for _, in := range row {
		sums[in.index] += factor * float64(in.value)
	}
}

// learnPriors re-estimates each input's prior variance from its fitted weights. Each estimate is pulled towards the average
// (pooled) variance of all inputs of the same type: linear terms, or spline segments.
func (r *regression) learnPriors() {
	determined, squares := r.determined(), make([]float64, r.width)
	for j, w := range r.weights {
		squares[j%r.width] += w * w
	}
	floats.Scale(float64(max(1, r.data.Labels-1)), determined)
	for _, isSegment := range []bool{false, true} {
		sum, count := 1.0, 1/r.defaultPrior(isSegment) // sum/count is the pooled variance; it starts at the default prior
		for j, prior := range r.priors {
			if j > 0 && r.isSegment[j] == isSegment { // divide by prior, so that a few inputs with large weights don't dominate
				sum, count = sum+squares[j]/prior, count+determined[j]/prior
			}
		}
		for j := range r.priors {
			if j > 0 && r.isSegment[j] == isSegment {
				r.priors[j] = (squares[j] + 2*sum/count) / (determined[j] + 2)
			}
		}
	}
	if r.data.Numbers != nil {
		sum := 0.1 // keeps the noise variance above 0
		for i, row := range r.rows {
			off := dot(r.weights, row) - r.data.Numbers[i]
			sum += off * off
		}
		r.noise = sum / max(1, float64(len(r.rows))-floats.Sum(determined))
	}
}

// determined returns MacKay's gamma for each input: 1 if its weight is decided by the data alone, 0 if by the prior alone.
func (r *regression) determined() []float64 {
	if r.width > 500 { // inverting the Hessian would take too long
		return r.roughlyDetermined()
	}
	hessian := make([]float64, r.width*r.width)
	for i, row := range r.rows {
		for k, a := range row {
			to, h := hessian[int(a.index)*r.width:], r.hessians[i]*float64(a.value)
			for _, b := range row[k:] {
				to[b.index] += h * float64(b.value)
			}
		}
	}
	for j, prior := range r.priors {
		hessian[j*r.width+j] += 1 / prior
	}
	var factors mat.Cholesky
	var covariance mat.SymDense
	if !factors.Factorize(mat.NewSymDense(r.width, hessian)) || factors.InverseTo(&covariance) != nil {
		return r.roughlyDetermined()
	}
	determined := make([]float64, r.width)
	for j, prior := range r.priors {
		determined[j] = max(0, 1-covariance.At(j, j)/prior)
	}
	return determined
}

// roughlyDetermined is a fast approximation of r.determined() that uses only the Hessian's diagonal. The sum of the result,
// the effective number of parameters, is kept below the row count.
func (r *regression) roughlyDetermined() []float64 {
	determined, rows := r.diagonal(), float64(len(r.rows))
	for j, h := range determined {
		determined[j] = h / (h + 1/r.priors[j])
	}
	floats.Scale(rows/(rows+floats.Sum(determined)), determined)
	return determined
}
