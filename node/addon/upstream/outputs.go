package upstream

import (
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// An output is one of several values that a Gradio function returns.
type output struct {
	name  string
	value any
}

// isConfidenceName reports whether the name of an output suggests a confidence or an interval, and not the prediction.
var isConfidenceName = regexp.MustCompile(`(?i)confiden|proba|certain|likelihood|\b(lower|upper|bound|interval|std)\b`).MatchString

// isPredictionKey reports whether a name, normalized by ml.ColumnKey, is like "predicted price" or "final prediction".
func isPredictionKey(key string) bool {
	return strings.HasPrefix(key, "predicted") || strings.HasSuffix(key, "prediction")
}

// The ranks of an output, from the most to the least likely to be the prediction.
const (
	rankPrediction = iota // a class name, or the probabilities of all classes
	rankNamed             // a number that is named like the target, or as a prediction
	rankNumber            // a class index, or the number of a regression
	rankProbability
	rankConfidence
	rankUnusable
)

// parseOutputs returns the prediction among a function's outputs, wherever it stands.
func parseOutputs(outputs []output, card ml.Card) (answer, error) {
	best := slices.MinFunc(outputs, func(a, b output) int { return a.rank(card) - b.rank(card) })
	a, err := parseAnswer(best.value, card)
	if err != nil || a.scores == nil && a.named == nil {
		return a, err
	}
	for _, o := range outputs { // the app's own decision wins over its most probable class
		if text, ok := o.value.(string); ok && o.rank(card) == rankPrediction {
			a.label = LabelIn(text)
			break
		}
	}
	return a, nil
}

func (o output) rank(card ml.Card) int {
	a, err := parseAnswer(o.value, card)
	if err != nil || card.Predicts() && a.toPrediction(card).Abstain != "" {
		return rankUnusable
	}
	x, err := strconv.ParseFloat(a.label, 64)
	isFloat := strings.Contains(string(toJSON(o.value)), ".") // Python writes a class as 1, and a probability as 1.0
	switch key := ml.ColumnKey(o.name); {
	case err != nil, a.scores != nil, a.named != nil:
		return rankPrediction
	case key != "" && key == ml.ColumnKey(card.Target):
		return rankNamed
	case isConfidenceName(o.name):
		return rankConfidence
	case card.Number == nil && isFloat && x < 1 && x > 0:
		return rankProbability
	case isLogarithm(o.name, card.Target):
		return rankNumber
	case isPredictionKey(key), slices.Contains(labelKeys, key) && key != "output": // Gradio's own name for an unnamed output
		return rankNamed
	case card.Number == nil && isFloat && x <= 1:
		return rankProbability
	}
	return rankNumber
}
