package train

import (
	"maps"
	"math"
	"slices"
	"strconv"

	"github.com/sjwhitworth/golearn/evaluation"
)

// A Calibration adjusts probabilities by smoothing and temperature scaling, so that a model that says 80% is right 80% of
// the time.
type Calibration struct {
	Even  float64 `json:"even"`  // share of the probability that is spread evenly over all labels
	Power float64 `json:"power"` // inverse temperature: above 1 sharpens the probabilities, below 1 flattens them
}

// Calibrate chooses the calibration with the smallest log loss on held-out rows. It adds one imaginary row on which the model
// is certain but wrong. Otherwise a model that made no errors would be calibrated to full certainty.
func Calibrate(probabilities [][]float64, y []int) Calibration {
	wrong := make([]float64, len(probabilities[0]))
	wrong[0] = 1
	imaginary := calibratedLoss([][]float64{wrong}, []int{1})
	heldOut := calibratedLoss(probabilities, y)
	best, lowest := Calibration{}, math.Inf(1)
	for _, even := range []float64{0.001, 0.01, 0.05, 0.1, 0.2} {
		for step := -12.0; step <= 12; step++ {
			c := Calibration{Even: even, Power: math.Pow(1.2, step)}
			if loss := imaginary(c) + heldOut(c); loss < lowest {
				best, lowest = c, loss
			}
		}
	}
	return best
}

// calibrateGently calibrates a model that is nearly calibrated already: a penalty keeps Power near 1 if rows are few.
func calibrateGently(probabilities [][]float64, y []int) Calibration {
	const penalty = 5
	heldOut := calibratedLoss(probabilities, y)
	best, lowest := Calibration{}, math.Inf(1)
	for step := -20.0; step <= 20; step++ {
		c := Calibration{Even: 1 / float64(len(y)+2), Power: math.Exp(step / 20)}
		if loss := penalty*(step/20)*(step/20) + heldOut(c); loss < lowest {
			best, lowest = c, loss
		}
	}
	return best
}

// calibratedLoss returns the log loss of all rows as a function of their calibration. Trees and k-NN give few distinct
// probabilities, so the loss of equal rows is computed only once.
func calibratedLoss(probabilities [][]float64, y []int) func(Calibration) float64 {
	twins := make([]int, len(probabilities)) // for each row, an earlier one that is equal, or itself
	latest := map[[2]float64]int{}
	for i, p := range probabilities {
		key := [2]float64{float64(y[i]), p[y[i]]}
		if twin, ok := latest[key]; ok && slices.Equal(probabilities[twin], p) {
			twins[i] = twin
		} else {
			twins[i] = i
			latest[key] = i
		}
	}
	calibrated := make([]float64, len(probabilities[0]))
	logs := make([]float64, len(probabilities))
	return func(c Calibration) (loss float64) {
		for i, twin := range twins {
			if twin == i {
				c.Apply(calibrated, probabilities[i])
				logs[i] = math.Log(calibrated[y[i]])
			}
			loss -= logs[twin]
		}
		return loss
	}
}

// IsValid reports whether c is in range. The zero value is not.
func (c Calibration) IsValid() bool { return c.Even > 0 && c.Even < 1 && c.Power > 0 && c.Power < 100 }

// Apply calibrates p. The result is in out, which may be p itself. The order of the classes stays.
func (c Calibration) Apply(out, p []float64) {
	sum := 0.0
	for k, v := range p {
		out[k] = math.Exp(c.Power * math.Log((1-c.Even)*v+c.Even/float64(len(p)))) // faster than math.Pow
		sum += out[k]
	}
	for k := range out {
		out[k] /= sum
	}
}

// score returns the accuracy and the balanced accuracy (mean recall).
func score(probabilities [][]float64, y []int) (accuracy, balanced float64) {
	matrix := evaluation.ConfusionMatrix{}
	for i, p := range probabilities {
		actual := strconv.Itoa(y[i])
		if matrix[actual] == nil {
			matrix[actual] = map[string]int{}
		}
		matrix[actual][strconv.Itoa(mostLikely(p))]++
	}
	for _, label := range slices.Sorted(maps.Keys(matrix)) {
		balanced += evaluation.GetRecall(label, matrix) / float64(len(matrix))
	}
	return evaluation.GetAccuracy(matrix), balanced
}

func mostLikely(p []float64) int { return slices.Index(p, slices.Max(p)) }
