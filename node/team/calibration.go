package team

import (
	"caucus/ml"
	"caucus/ml/train"
)

// A Calibration makes an external model's probabilities comparable with those of others. Without one, a tree that is always
// certain overrules a better, cautious model. Its owner fits it on out-of-fold predictions, as built-in models do.
type Calibration struct {
	train.Calibration
	OfClasses bool `json:"of_classes,omitempty"` // it was fitted on predictions without probabilities, and suits only those
}

// FitCalibration fits a model with so many classes. y has the index of each row's true class.
func FitCalibration(predictions []ml.Prediction, y []int, classes int) Calibration {
	probabilities := make([][]float64, len(predictions))
	for i := range predictions {
		probabilities[i] = probabilitiesOf(&predictions[i], classes)
	}
	return Calibration{train.Calibrate(probabilities, y), len(predictions[0].Probabilities) == 0}
}

// probabilitiesOf returns a new slice. A prediction without probabilities gives 1 to its class.
func probabilitiesOf(p *ml.Prediction, classes int) []float64 {
	probabilities := make([]float64, classes)
	if copy(probabilities, p.Probabilities) == 0 {
		probabilities[p.Label] = 1
	}
	return probabilities
}

// calibrated returns vote.Ballot.Calibrated for a valid prediction of the member.
func (m *Member) calibrated(p *ml.Prediction) []float64 {
	c := m.Calibration
	if !c.IsValid() || c.OfClasses != (len(p.Probabilities) == 0) {
		return nil
	}
	own := probabilitiesOf(p, len(m.LabelIndexes))
	c.Apply(own, own)
	calibrated := make([]float64, len(m.Classes))
	for l, probability := range own {
		calibrated[m.LabelIndexes[l]] += probability
	}
	return calibrated
}
