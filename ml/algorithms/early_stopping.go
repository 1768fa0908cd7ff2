package algorithms

import (
	"math"
	"slices"
)

// Rounds returns the number of boosting iterations in c, or 0 if it is another kind of model.
func Rounds(c Classifier) int {
	if m, ok := c.(*boost); ok {
		return len(m.Trees) / len(m.Start)
	}
	return 0
}

// earlyStopping follows the validation loss of a boosted model while it grows.
type earlyStopping struct {
	data   Data
	bins   [][]uint8
	scores [][]float64 // the raw scores of each row
	trees  int         // how many trees the scores include

	bestTrees int
	bestLoss  float64
}

func newEarlyStopping(m *boost, validation Data) *earlyStopping {
	s := &earlyStopping{data: validation, bins: m.Bins.rows(validation.X), bestLoss: math.Inf(1)}
	for range validation.X {
		s.scores = append(s.scores, slices.Clone(m.Start))
	}
	return s
}

// shouldStop is called after each round. It reports whether the loss has stopped falling.
func (s *earlyStopping) shouldStop(m *boost) bool {
	const (
		interval = lanes // rounds between two checks; a walker takes as long for fewer trees
		patience = 24    // rounds without a new best loss
	)
	width := len(m.Start)
	if len(s.bins) == 0 || len(m.Trees)-s.trees < interval*width {
		return false
	}
	new(walker).walk(m.Trees[s.trees:], s.bins, func(row, first int, leaves []node) {
		for i, n := range leaves {
			s.scores[row][(first+i)%width] += float64(n[cut]) / million
		}
	})
	s.trees = len(m.Trees)
	if loss := s.loss(m.Number); loss < s.bestLoss {
		s.bestLoss = loss
		s.bestTrees = s.trees
	}
	return s.trees-s.bestTrees >= patience*width
}

// loss returns the total log loss, or the total squared error in regression.
func (s *earlyStopping) loss(target *scale) (sum float64) {
	for i, y := range s.data.Y {
		sum -= math.Log(softmax(nil, s.scores[i])[y] + 1e-15)
	}
	for i, y := range s.data.Numbers {
		residual := target.answer(s.scores[i])[0] - y
		sum += residual * residual
	}
	return sum
}
