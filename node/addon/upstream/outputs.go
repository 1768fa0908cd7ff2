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

// isConfidenceName reports whether the name of an output suggests a confidence, and not the prediction.
var isConfidenceName = regexp.MustCompile(`(?i)confiden|proba|certain|likelihood`).MatchString

// The ranks of an output, from the most to the least likely to be the prediction.
const (
	rankPrediction = iota // a class name, the probabilities of all classes, or the number of a regression
	rankClassIndex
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
	switch {
	case err != nil, a.scores != nil, a.named != nil:
		return rankPrediction
	case isConfidenceName(o.name):
		return rankConfidence
	case card.Number != nil:
		return rankPrediction
	case isFloat && x <= 1:
		return rankProbability
	}
	return rankClassIndex
}
