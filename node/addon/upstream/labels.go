package upstream

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// This file says the answer of a server with the labels of its card, or as a number.

// fitting says the answer as the card of the model wants it.
func (a answer) fitting(card ml.Card) ml.Prediction {
	if card.Number == nil {
		return a.prediction(card.Labels)
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(a.label), 64)
	if err != nil || ml.Number(x).IsUnknown() {
		return ml.Prediction{Abstain: fmt.Sprintf("the server answers %.100q, and the team predicts a number", a.label)}
	}
	return ml.Prediction{Number: x, Trained: a.trained}
}

// prediction says the answer with these labels.
func (a answer) prediction(labels []string) ml.Prediction {
	if len(labels) == 0 {
		return ml.Prediction{Abstain: "the names of its labels are unknown: join a team that has them, or use --label-names"}
	}
	if x, err := strconv.ParseFloat(a.label, 64); err == nil && x > 0 && x < 1 && len(labels) == 2 {
		a = answer{scores: []float64{1 - x, x}} // Keras gives only the probability of the second label
	}
	if whole, ok := strings.CutSuffix(a.label, ".0"); ok && !slices.Contains(labels, a.label) {
		a.label = whole // the text 1.0 is as that number in JSON
	}
	p := ml.Prediction{Label: meant(labels, a.label), Trained: a.trained}
	if scores := a.inOrder(labels); scores != nil {
		p.Probabilities = shares(scores)
		if a.label == "" {
			p.Label = slices.Index(scores, slices.Max(scores))
		}
	}
	names := strings.Join(labels, ", ")
	switch {
	case p.Label >= 0:
		return p
	case a.label != "":
		return ml.Prediction{Abstain: fmt.Sprintf("the server answers %.100s, but the labels are %.200s", a.label, names)}
	case a.named != nil:
		return ml.Prediction{Abstain: fmt.Sprintf("the server sent the probabilities of other labels than %.200s", names)}
	}
	return ml.Prediction{Abstain: fmt.Sprintf("the server sent %d probabilities, but there are %d labels", len(a.scores), len(labels))}
}

// inOrder returns the score of each label, or nil if the scores are of other labels.
func (a answer) inOrder(labels []string) []float64 {
	if a.named == nil && len(a.scores) == len(labels) {
		return a.scores
	}
	if len(a.named) == 0 {
		return nil
	}
	scores := make([]float64, len(labels))
	for name, x := range a.named {
		i := labelIndex(labels, name)
		if i < 0 {
			return nil
		}
		scores[i] = x
	}
	return scores
}

// shares returns probabilities that add up to 1, or nil if the scores are none. Rounded ones and
// percentages are fine.
func shares(scores []float64) []float64 {
	sum := floats.Sum(scores)
	if slices.Min(scores) < 0 || math.Abs(sum-1) > 0.02 && math.Abs(sum-100) > 2 {
		return nil
	}
	out := make([]float64, len(scores))
	for i, x := range scores {
		out[i] = x / sum
	}
	return out
}

// labelIndex finds a label by its name, in any spelling, or by its number; else it returns -1.
func labelIndex(labels []string, said string) int {
	said = strings.TrimSpace(said)
	if i := slices.Index(labels, said); i >= 0 || said == "" {
		return i
	}
	if i, err := strconv.Atoi(said); err == nil {
		isNumber := func(label string) bool { _, err := strconv.ParseFloat(label, 64); return err == nil }
		if i < 0 || i >= len(labels) || slices.ContainsFunc(labels, isNumber) {
			return -1 // with the labels 1, 2 and 3, what is 0?
		}
		return i
	}
	found := -1
	for i, label := range labels {
		if labelKey(label) != labelKey(said) {
			continue
		}
		if found >= 0 {
			return -1 // such as <=50K and >50K
		}
		found = i
	}
	return found
}

// labelKey is the same for setosa, Setosa and Iris-setosa.
func labelKey(label string) string { return strings.TrimPrefix(ml.ColumnKey(label), "iris") }

// lastWords matches the end of "The flower is setosa." and "Prediction: setosa". Of "It is not setosa", that is no label.
var lastWords = regexp.MustCompile(`^.*(?::| is) (.+?)[.!]?$`)

// meant finds a label as labelIndex does, or at the end of a sentence. False and True are the first and the second of two.
func meant(labels []string, said string) int {
	if i := labelIndex(labels, said); i >= 0 {
		return i
	}
	if end := lastWords.FindStringSubmatch(said); end != nil {
		if _, err := strconv.ParseFloat(end[1], 64); err != nil { // "Missing values: 1" names no label
			return labelIndex(labels, end[1])
		}
	}
	if len(labels) == 2 {
		return slices.Index([]string{"False", "True"}, said)
	}
	return -1
}
