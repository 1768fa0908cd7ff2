package contract

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// Normalize scales rounded probabilities or percentages to sum to 1. It returns nil for other scores, such as logits.
func Normalize(scores []float64) []float64 {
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

// LabelIndex returns the index of the label that text gives by name (in any spelling) or by class index, or -1. An exact
// match wins.
func LabelIndex(labels []string, text string) int {
	if i := slices.Index(labels, text); i >= 0 {
		return i
	}
	text = strings.TrimSpace(text)
	if i := slices.Index(labels, text); i >= 0 || text == "" {
		return i
	}
	if i := OnlyMatch(labels, text, strings.TrimSpace); i >= 0 {
		return i
	}
	if i, err := strconv.Atoi(text); err == nil {
		if i < 0 || i >= len(labels) || slices.ContainsFunc(labels, IsNumber) {
			return -1 // out of range, or ambiguous because the labels are numbers themselves
		}
		return i
	}
	return OnlyMatch(labels, text, labelKey)
}

// IsNumber reports whether a text is a plain number.
func IsNumber(label string) bool {
	_, err := strconv.ParseFloat(label, 64)
	return err == nil
}

// OnlyMatch returns the index of the only label that has the same key as text, or -1.
func OnlyMatch(labels []string, text string, key func(string) string) int {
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

// matchLabel is like LabelIndex, but also accepts a sentence that ends in a label, and False or True for two labels.
func matchLabel(labels []string, text string) int {
	if i := LabelIndex(labels, text); i >= 0 {
		return i
	}
	if end := lastWords.FindStringSubmatch(text); end != nil {
		if _, err := strconv.ParseFloat(end[1], 64); err != nil { // the 1 in "Missing values: 1" is not a class index
			return LabelIndex(labels, end[1])
		}
	}
	if len(labels) == 2 {
		return slices.Index([]string{"False", "True"}, text)
	}
	return -1
}

func isInteger(text string) bool {
	_, err := strconv.Atoi(text)
	return err == nil
}

// numberKey returns the same text for all spellings of a number, such as 1 and 1.0. It only trims other texts.
func numberKey(text string) string {
	if x, err := Plain.Parse(text); err == nil {
		return Scalar(x)
	}
	return strings.TrimSpace(text)
}
