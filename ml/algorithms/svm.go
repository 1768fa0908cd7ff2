package algorithms

import (
	"context"
	"errors"
	"math"
	"math/rand/v2"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// svm is a one-vs-rest support vector machine, or a support vector regressor. It is linear in random Fourier features,
// which approximate an RBF kernel without comparing every pair of rows (Rahimi and Recht, 2007, "Random features for
// large-scale kernel machines").
type svm struct {
	Points  vectorizer  `json:"points"`
	Scale   float64     `json:"scale"`   // factor that scales the vectors to a norm of about 1
	Waves   [][]float64 `json:"waves"`   // frequency vector of each random Fourier feature
	Borders [][]float64 `json:"borders"` // one hyperplane per label; a single one for two labels or regression
	Number  *scale      `json:"number,omitempty"`
}

// maxSVMRows limits the memory for fitting. More rows hardly change the model.
const maxSVMRows = 30_000

func (m *svm) fit(ctx context.Context, d Data, o Options) error {
	random := rand.New(rand.NewPCG(o.Seed, 0))
	d = limitRows(d, maxSVMRows, random)
	*m = svm{Points: newVectorizer(d), Borders: make([][]float64, scoreCount(d.Labels)), Number: d.scale}
	squares := 0.0
	for _, v := range m.Points.transform(d.X) {
		squares += v * v / float64(len(d.X))
	}
	m.Scale = 1 / math.Sqrt(max(squares, 1))
	width := m.Points.width()
	waves := min(100, 10*width)
	if d.Numbers != nil {
		waves = 300 // regression needs a closer approximation of the kernel
	}
	for range waves {
		wave := make([]float64, width)
		for j := range wave {
			wave[j] = round(math.Sqrt2 * random.NormFloat64())
		}
		m.Waves = append(m.Waves, wave)
	}
	inputs, rare := m.inputs(d.X), rareWeights(d, o.NoClassWeights)
	each(len(m.Borders), 100*len(d.X), func(k int) {
		goals := make([]goal, len(d.X))
		for i, z := range d.Numbers {
			goals[i] = goal{z, -o.Params["C"], o.Params["C"]}
		}
		for i, y := range d.Y {
			most := o.Params["C"] * rare[y]
			if y == scoreLabel(k, d.Labels) {
				goals[i] = goal{1, 0, most}
			} else {
				goals[i] = goal{-1, -most, 0}
			}
		}
		m.Borders[k] = fitHyperplane(ctx, inputs, goals, rand.New(rand.NewPCG(o.Seed, 1)))
	})
	return ctx.Err()
}

// A goal is the score that a row should get, with the bounds of the row's dual variable (its coefficient in the hyperplane).
// In classification one bound is 0, so a score above a goal of 1, or below a goal of -1, costs nothing (hinge loss).
type goal struct {
	score, down, up float64
}

// inputs returns the features of each row: a constant, the scaled point, and its random Fourier features.
func (m *svm) inputs(x [][]float64) [][]float64 {
	const far = 1000 // clipping limit, so that extreme values cannot overflow
	points, width := m.Points.transform(x), m.Points.width()
	out := grid[float64](len(x), 1+width+2*len(m.Waves))
	each(len(x), 10*width, func(i int) {
		point := points[i*width : (i+1)*width]
		for j, v := range point {
			point[j] = max(-far, min(v*m.Scale, far))
		}
		in := append(append(out[i][:0], 1), point...)
		missing := m.Points.missing(x[i])
		for _, wave := range m.Waves {
			height := 1 / math.Sqrt(float64(len(m.Waves)))
			if len(missing) > 0 {
				height *= m.damping(wave, missing)
			}
			sin, cos := math.Sincos(floats.Dot(point, wave))
			in = append(in, height*sin, height*cos)
		}
		out[i] = in
	})
	return out
}

// damping returns the factor that shrinks a Fourier feature in a row with missing values. The shrunk feature is its
// expected value if the missing values are normally distributed.
func (m *svm) damping(wave []float64, missing []int) float64 {
	squares := 0.0
	for _, j := range missing {
		squares += wave[j] * wave[j]
	}
	return math.Exp(-squares * m.Scale * m.Scale / 2)
}

// fitHyperplane returns the weights of one hyperplane, found by dual coordinate descent (Hsieh et al., 2008, "A dual coordinate
// descent method for large-scale linear SVM"). As with their shrinking, most rounds skip the rows that are settled.
func fitHyperplane(ctx context.Context, x [][]float64, goals []goal, random *rand.Rand) []float64 {
	const (
		rounds    = 100
		tolerance = 0.1
		recheck   = 10   // rounds between two passes over all rows
		fewRows   = 1000 // so many rows are quick without shrinking
		settled   = 0.1  // a row whose dual stays at a bound in spite of such a residual is unlikely to move soon
	)
	border, duals := make([]float64, len(x[0])), make([]float64, len(x))
	squares := make([]float64, len(x))
	for i, row := range x {
		squares[i] = floats.Dot(row, row)
	}
	isSettled := make([]bool, len(x))
	for round := range rounds {
		isFull := len(x) <= fewRows || round < recheck || round%recheck == recheck-1
		worst := 0.0
		for _, i := range random.Perm(len(x)) {
			if isSettled[i] && !isFull {
				continue
			}
			residual := goals[i].score - floats.Dot(border, x[i])
			change := max(goals[i].down, min(duals[i]+residual/squares[i], goals[i].up)) - duals[i]
			isSettled[i] = change == 0 && math.Abs(residual) > settled
			if change != 0 {
				worst = max(worst, math.Abs(residual))
				duals[i] += change
				floats.AddScaled(border, change, x[i])
			}
		}
		if isFull && worst < tolerance || ctx.Err() != nil {
			break
		}
	}
	for j, w := range border {
		border[j] = round(w)
	}
	return border
}

// round rounds to five decimals, which keeps model files small.
func round(v float64) float64 { return math.Round(1e5*v) / 1e5 }

func (m *svm) Size() (columns, labels int) {
	return len(m.Points.Mean), m.Number.labels(max(2, len(m.Borders)))
}

func (m *svm) Predict(x [][]float64, _ [][]string) [][]float64 {
	out, steep := make([][]float64, len(x)), 1.0
	if m.Number == nil {
		steep = 2 // this factor roughly calibrates the probabilities
	}
	for i, in := range m.inputs(x) {
		scores := make([]float64, len(m.Borders))
		for k, b := range m.Borders {
			scores[k] = steep * floats.Dot(b, in)
		}
		out[i] = m.Number.answer(scores)
	}
	return out
}

func (m *svm) check() error {
	if err := errors.Join(checkSize(m.Points.Choices, len(m.Borders)), m.Number.check()); err != nil {
		return err
	}
	columns, width := len(m.Points.Choices), m.Points.width()
	if !(m.Scale > 0) || !validVectors(columns, m.Points.Mean, m.Points.Scale) || !validVectors(width, m.Waves...) ||
		!validVectors(1+width+2*len(m.Waves), m.Borders...) {
		return errors.New("its decision functions are incomplete")
	}
	return nil
}

// validVectors reports whether each list has the given length, and no number so large that sums could overflow.
func validVectors(size int, lists ...[]float64) bool {
	return !slices.ContainsFunc(lists, func(v []float64) bool {
		return len(v) != size || floats.Norm(v, math.Inf(1)) > 1e100
	})
}
