package contract

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"caucus/node/model/upstream/wire"
)

// A Shape says where one form of reply has the prediction, and what its values mean.
type Shape struct {
	Prediction    Selector   // a class or a number; if zero, the most probable class is predicted
	Probabilities Selector   // a list, an object with the classes as keys, or a single number
	Classes       Selector   // the classes of a list of probabilities
	Trained       Selector   // true if the row was in the model's training data
	Errors        []Selector // a reply that has one of these is no vote
	Meaning
}

// A RawPrediction holds the values that a shape has selected from a reply.
type RawPrediction struct {
	Label   string             // the prediction: a class, a class index or a number
	IsText  bool               // the prediction was not a JSON number, so it may have separators
	Scores  []float64          // the probabilities, if they have no names
	Named   map[string]float64 // the probabilities, if they have names
	Trained bool
}

// Extract returns what the shape selects, or ErrNoMatch, or the server's own error.
func (s Shape) Extract(d Document) (RawPrediction, error) {
	for _, selector := range s.Errors {
		if problem := selector.first(d); wire.IsProblem(problem) {
			return RawPrediction{}, fmt.Errorf("the server says: %.200s", wire.ToJSON(problem))
		}
	}
	value := s.Prediction.first(d)
	a := RawPrediction{Label: Scalar(value), Trained: s.Trained.first(d) == true}
	_, a.IsText = value.(string)
	if a.Label == "" && !s.Prediction.IsZero() {
		return RawPrediction{}, ErrNoMatch
	}
	a.Scores, a.Named = s.probabilities(d)
	if a.Label == "" && a.Scores == nil && a.Named == nil {
		return RawPrediction{}, ErrNoMatch
	}
	return a, nil
}

func (s Shape) probabilities(d Document) (scores []float64, named map[string]float64) {
	var names, values []any
	selected := s.Probabilities.all(d)
	if object, ok := selected.(map[string]any); ok {
		for name, value := range object {
			names = append(names, name)
			values = append(values, value)
		}
	} else {
		names = asList(s.Classes.all(d))
		values = asList(selected)
	}
	for _, value := range values {
		x, ok := probability(value)
		if !ok {
			return nil, nil
		}
		scores = append(scores, x)
	}
	if names == nil && s.Classes.IsZero() {
		return scores, nil
	}
	if scores == nil || len(names) != len(scores) {
		return nil, nil
	}
	named = map[string]float64{}
	for i, name := range names {
		named[Scalar(name)] = scores[i]
	}
	if len(named) < len(names) { // a repeated class suggests predictions for several rows
		return nil, nil
	}
	return nil, named
}

func asList(value any) []any {
	if list, ok := value.([]any); ok || value == nil {
		return list
	}
	return []any{value}
}

// probability reads a probability or a percentage. Neither has thousands, so a comma is a decimal mark.
func probability(value any) (float64, bool) {
	text, isText := value.(string)
	if !isText {
		return Number(value)
	}
	x, err := Plain.Parse(strings.Replace(strings.TrimRight(text, " %.,"), ",", ".", 1))
	return x, err == nil
}

// Scalar returns a decoded JSON number, string or Boolean as text, and "" for any other value.
func Scalar(value any) string {
	if x, ok := Number(value); ok {
		return strconv.FormatFloat(x, 'f', -1, 64)
	}
	switch value {
	case true:
		return "True"
	case false:
		return "False"
	}
	text, _ := value.(string)
	return text
}

// Number returns the value of a decoded JSON number.
func Number(value any) (float64, bool) {
	if n, ok := value.(json.Number); ok {
		x, err := n.Float64()
		return x, err == nil
	}
	x, ok := value.(float64)
	return x, ok
}
