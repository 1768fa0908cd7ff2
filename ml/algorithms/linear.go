package algorithms

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
)

// linear is logistic regression for labels, and ridge regression for a number. It clips features and predictions to the
// estimated training range, so that it does not extrapolate wildly on other members' rows.
type linear struct {
	Inputs  inputs      `json:"inputs"`
	Weights [][]float64 `json:"weights"` // like coef_: one row per label, or a single row for two labels or regression
	Number  *scale      `json:"number,omitempty"`
	Range   [2]float64  `json:"range,omitzero"` // limits of the standardised target
}

func (m *linear) fit(ctx context.Context, d Data, o Options) error {
	// Limits on how many training rows are used. More would take time and memory, and hardly change the weights.
	const minRows, maxInputs, maxWork = 5000, 2_000_000, 10_000_000
	knots, scores := int(o.Params["n_knots"]), scoreCount(d.Labels)
	rows := min(maxInputs, maxWork/scores) / (1 + len(d.Categories)*(1+knots))
	d = limitRows(d, max(minRows, rows), rand.New(rand.NewPCG(o.Seed, 0)))
	*m = linear{Inputs: newInputs(d, knots), Number: d.scale}
	if o.tooLarge(scores * m.Inputs.width()) {
		return ErrTooLarge
	}
	if d.Numbers != nil {
		m.Range = targetLimits(d)
	}
	r := newRegression(d, m.Inputs)
	if err := r.fit(ctx, o.Params["C"]); err != nil {
		return err
	}
	for j, w := range r.weights {
		r.weights[j] = round(w)
	}
	m.Weights = slices.Collect(slices.Chunk(r.weights, r.width))
	m.Inputs.moveEnds(d)
	return nil
}

// dot returns the dot product of weights and a sparse row.
func dot(weights []float64, row []input) (score float64) {
	for _, in := range row {
		score += weights[in.index] * float64(in.value)
	}
	return score
}

func (m *linear) Size() (columns, labels int) {
	return len(m.Inputs), m.Number.labels(max(2, len(m.Weights)))
}

func (m *linear) Predict(x [][]float64, _ [][]string) [][]float64 {
	out, scores := make([][]float64, len(x)), make([]float64, len(m.Weights))
	var in []input
	for i, row := range x {
		in = m.Inputs.transform(in[:0], row)
		for k, w := range m.Weights {
			scores[k] = dot(w, in)
		}
		if m.Number != nil {
			scores[0] = max(m.Range[0], min(scores[0], m.Range[1]))
		}
		out[i] = m.Number.answer(scores)
	}
	return out
}

func (m *linear) check() error {
	if !validVectors(m.Inputs.width(), m.Weights...) || !validVectors(2, m.Range[:]) {
		return errors.New("its weights are incomplete")
	}
	return errors.Join(checkSize(make([]int, len(m.Inputs)), len(m.Weights)), m.Inputs.check(), m.Number.check())
}
