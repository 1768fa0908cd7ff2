package upstream

import (
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// This file converts a server's parsed answer to an ml.Prediction.

// toPrediction converts the answer to a label or a number, whichever the card predicts. It abstains if that fails.
func (a answer) toPrediction(card ml.Card) ml.Prediction {
	if card.Number == nil {
		return a.toClass(card.Labels)
	}
	if a.label == "" && a.named != nil {
		const text = `the server returned numbers for %.100s. Use this format: {"prediction": 1.5}`
		return ml.Prediction{Abstain: fmt.Sprintf(text, strings.Join(slices.Sorted(maps.Keys(a.named)), ", "))}
	}
	x, err := strconv.ParseFloat(strings.TrimSpace(a.label), 64)
	if err != nil || ml.Number(x).IsUnknown() {
		return ml.Prediction{Abstain: fmt.Sprintf("the server returned %.100q, but the team predicts a number", a.label)}
	}
	return ml.Prediction{Number: x, Trained: a.trained}
}

// toClass converts the answer to a prediction of one of labels. It abstains if the answer matches none.
func (a answer) toClass(labels []string) ml.Prediction {
	switch {
	case len(labels) == 0:
		return ml.Prediction{Abstain: "its classes are unknown: join a team that has them, or use --label-names"}
	case a.problem != "":
		return ml.Prediction{Abstain: a.problem}
	}
	if x, err := strconv.ParseFloat(a.label, 64); err == nil && x > 0 && x < 1 && len(labels) == 2 && !slices.Contains(labels, a.label) {
		a = answer{scores: []float64{1 - x, x}} // Keras gives only the probability of the second label
	}
	if whole, ok := strings.CutSuffix(a.label, ".0"); ok && !slices.Contains(labels, a.label) {
		a.label = whole // treat the string "1.0" like the JSON number 1.0, which is read as "1"
	}
	p := ml.Prediction{Label: matchLabel(labels, a.label), Trained: a.trained}
	if scores := a.scoresFor(labels); scores != nil {
		p.Probabilities = normalize(scores)
		if a.label == "" {
			p.Label = slices.Index(scores, slices.Max(scores))
		}
	}
	names := strings.Join(labels, ", ")
	switch {
	case p.Label >= 0:
		return p
	case a.label == strconv.Itoa(len(labels)) && !slices.ContainsFunc(labels, isNumber):
		return ml.Prediction{Abstain: fmt.Sprintf("the server returned %s, but the classes are %.200s. Count them from 0, or return their names", a.label, names)}
	case a.label != "":
		return ml.Prediction{Abstain: fmt.Sprintf("the server returned %.100s, but the classes are %.200s", a.label, names)}
	case a.named != nil:
		const text = `the server returned numbers for %.100s, but the classes are %.200s. Use this format: {"prediction": 1}`
		return ml.Prediction{Abstain: fmt.Sprintf(text, strings.Join(slices.Sorted(maps.Keys(a.named)), ", "), names)}
	}
	return ml.Prediction{Abstain: fmt.Sprintf("the server returned %d probabilities, but there are %d classes", len(a.scores), len(labels))}
}

// scoresFor returns the answer's scores in the order of labels, or nil if they don't match these labels.
func (a answer) scoresFor(labels []string) []float64 {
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

// normalize scales rounded probabilities or percentages to sum to 1. It returns nil for other scores, such as logits.
func normalize(scores []float64) []float64 {
	sum := floats.Sum(scores)
	if slices.Min(scores) < 0 || math.Abs(sum-1) > 0.02 && math.Abs(sum-100) > 2 {
		return nil
	}
	if math.Abs(sum-1) < 1e-6 {
		return scores
	}
	out := make([]float64, len(scores))
	for i, x := range scores {
		out[i] = x / sum
	}
	return out
}

// labelIndex returns the index of the label that text gives by name (in any spelling) or by class index, or -1. An exact
// match wins.
func labelIndex(labels []string, text string) int {
	if i := slices.Index(labels, text); i >= 0 {
		return i
	}
	text = strings.TrimSpace(text)
	if i := slices.Index(labels, text); i >= 0 || text == "" {
		return i
	}
	if i := onlyMatch(labels, text, strings.TrimSpace); i >= 0 {
		return i
	}
	if i, err := strconv.Atoi(text); err == nil {
		if i < 0 || i >= len(labels) || slices.ContainsFunc(labels, isNumber) {
			return -1 // out of range, or ambiguous because the labels are numbers themselves
		}
		return i
	}
	return onlyMatch(labels, text, labelKey)
}

func isNumber(label string) bool {
	_, err := strconv.ParseFloat(label, 64)
	return err == nil
}

// onlyMatch returns the index of the only label that has the same key as text, or -1.
func onlyMatch(labels []string, text string, key func(string) string) int {
	found := -1
	for i, label := range labels {
		if key(label) != key(text) {
			continue
		}
		if found >= 0 {
			return -1 // ambiguous: labels such as <=50K and >50K are equal without their punctuation
		}
		found = i
	}
	return found
}

// labelKey normalizes a label, so that setosa, Setosa and Iris-setosa compare equal.
func labelKey(label string) string { return strings.TrimPrefix(ml.ColumnKey(label), "iris") }

// lastWords captures what follows the last " is" or colon, as in "The flower is setosa." or "Prediction: setosa". "It is
// not setosa" yields "not setosa", which matches no label.
var lastWords = regexp.MustCompile(`^.*(?::| is) (.+?)[.!]?$`)

// matchLabel is like labelIndex, but also accepts a sentence that ends in a label, and False or True for two labels.
func matchLabel(labels []string, text string) int {
	if i := labelIndex(labels, text); i >= 0 {
		return i
	}
	if end := lastWords.FindStringSubmatch(text); end != nil {
		if _, err := strconv.ParseFloat(end[1], 64); err != nil { // the 1 in "Missing values: 1" is not a class index
			return labelIndex(labels, end[1])
		}
	}
	if len(labels) == 2 {
		return slices.Index([]string{"False", "True"}, text)
	}
	return -1
}
