package vote

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/floats"
)

// New validates a member's untrusted prediction, and converts it to a ballot. indexes[i] is the team's index for the
// member's label i, and labels is how many labels the team has. Missing probabilities are made up by FromLabel.
func New(label int, probabilities []float64, accuracy float64, indexes []int, labels int) (Ballot, error) {
	if label < 0 || label >= len(indexes) {
		return Ballot{}, fmt.Errorf("it predicted class %d, but the model has only %d classes", label, len(indexes))
	}
	if len(probabilities) == 0 {
		return Ballot{Label: indexes[label], Probabilities: FromLabel(indexes[label], accuracy, labels), LabelOnly: true}, nil
	}
	if len(probabilities) != len(indexes) {
		return Ballot{}, fmt.Errorf("it sent %d probabilities for %d classes", len(probabilities), len(indexes))
	}
	sum := 0.0
	for _, p := range probabilities {
		if !(p >= 0 && p <= 1.001) { // the negated test also rejects NaN
			return Ballot{}, fmt.Errorf("it sent the probability %v, which is not between 0 and 1", p)
		}
		sum += p
	}
	if math.Abs(sum-1) > 0.01 {
		return Ballot{}, fmt.Errorf("the probabilities sum to %.3g instead of 1", sum)
	}
	b := Ballot{Label: indexes[label], Probabilities: make([]float64, labels)}
	for l, p := range probabilities {
		b.Probabilities[indexes[l]] += p / sum
	}
	return b, nil
}

// KeepAsGiven marks a ballot as Custom, and as ByThreshold if its label is not the most probable one. It also restores the
// exact probabilities, if New rescaled them only for a rounding error. The arguments are those of New.
func (b *Ballot) KeepAsGiven(label int, probabilities []float64, indexes []int) {
	const roundingError = 1e-6 // of a sum of float32 values
	b.Custom = true
	if b.LabelOnly {
		return
	}
	b.ByThreshold = probabilities[label] < slices.Max(probabilities)-Epsilon
	if math.Abs(floats.Sum(probabilities)-1) < roundingError {
		clear(b.Probabilities)
		for l, p := range probabilities {
			b.Probabilities[indexes[l]] += p
		}
	}
}

// FromLabel makes up probabilities for a model that gives only a label. That label gets the model's accuracy, and the
// others share the rest: 0.9, 0.05, 0.05 for an accuracy of 0.9. An unknown accuracy (0) is taken as 0.8.
func FromLabel(label int, accuracy float64, labels int) []float64 {
	if accuracy <= 0 {
		accuracy = 0.8
	}
	if labels == 1 {
		return []float64{1}
	}
	// The predicted label must be the most likely one, but not certain.
	accuracy = min(max(accuracy, 1.01/float64(labels)), 0.99)
	p := slices.Repeat([]float64{(1 - accuracy) / float64(labels-1)}, labels)
	p[label] = accuracy
	return p
}

// NewNumber validates an untrusted regression prediction, and converts it to a ballot with the given Margin.
func NewNumber(number, margin float64) (Ballot, error) {
	const limit = 1e100 // prevents overflow in later sums
	if !(math.Abs(number) < limit) {
		return Ballot{}, fmt.Errorf("it predicted %v, which is not a usable number", number)
	}
	return Ballot{Number: number, Margin: min(max(margin, 0), limit)}, nil
}

// CapConfidence limits how confident a model with few training rows can be. It moves the probabilities towards uniform until none
// exceeds (rows+1)/(rows+2), which is Laplace's rule of succession: 0.9 for 8 rows.
func (b *Ballot) CapConfidence(rows int) {
	even, limit := 1/float64(len(b.Probabilities)), float64(rows+1)/float64(rows+2)
	if highest := slices.Max(b.Probabilities); highest > limit && even < limit {
		kept := (limit - even) / (highest - even)
		for l, p := range b.Probabilities {
			b.Probabilities[l] = even + kept*(p-even)
		}
	}
}
