package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// A Threshold is the user's rule for choosing a class from the ensemble's probabilities. The zero value chooses the most
// probable one.
type Threshold struct {
	Classes    map[string]float64 // the probability from which each of these classes is predicted
	IsBalanced bool               // those are the classes' shares in the asked node's table
	isInvalid  bool               // the JSON value is no threshold
}

const balanced = "balanced"

// Add reads "balanced", or a pair such as "fraud=0.2".
func (t *Threshold) Add(text string) error {
	class, number, _ := strings.CutLast(text, "=")
	probability, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
	switch {
	case text == balanced:
		t.IsBalanced = true
	case class == "" || err != nil:
		return errors.New("use balanced, or CLASS=PROBABILITY, such as fraud=0.2")
	case t.Classes == nil:
		t.Classes = map[string]float64{class: probability}
	default:
		t.Classes[class] = probability
	}
	if t.IsBalanced && t.Classes != nil {
		return errors.New("balanced sets the thresholds of all classes: name no class with it")
	}
	return nil
}

// IsZero reports whether no threshold was given.
func (t Threshold) IsZero() bool { return len(t.Classes) == 0 && !t.IsBalanced && !t.isInvalid }

// For returns the threshold of each of the team's classes, with 0 for none, or nil if t is zero. The error says why t does
// not suit them.
func (t Threshold) For(classes []string) ([]float64, error) {
	switch {
	case t.IsZero():
		return nil, nil
	case t.isInvalid:
		return nil, errors.New(`use "balanced", or a probability by class, such as {"fraud": 0.2}`)
	case len(classes) == 0:
		return nil, errors.New("the team's task is regression, which has no classes")
	}
	thresholds := make([]float64, len(classes))
	for _, class := range slices.Sorted(maps.Keys(t.Classes)) {
		i, probability := ml.MatchLabel(classes, class), t.Classes[class]
		if i < 0 {
			return nil, fmt.Errorf("the team has no class %.40q: use one of %.200s", class, strings.Join(classes, ", "))
		}
		if !(probability > 0 && probability <= 1) {
			return nil, fmt.Errorf("%.40q has %v: use a probability above 0, and at most 1", class, probability)
		}
		thresholds[i] = probability
	}
	for i, share := range thresholds {
		if t.IsBalanced && share == 0 { // nothing shows that a class is rare if only teammates have it
			thresholds[i] = slices.Max(thresholds)
		}
	}
	return thresholds, nil
}

// MarshalJSON writes "balanced", or an object.
func (t Threshold) MarshalJSON() ([]byte, error) {
	if t.IsBalanced {
		return json.Marshal(balanced)
	}
	return json.Marshal(t.Classes)
}

// UnmarshalJSON accepts any value, since clients may send a field of this name for another purpose.
func (t *Threshold) UnmarshalJSON(text []byte) error {
	*t = Threshold{IsBalanced: strings.Trim(string(text), `"`) == balanced}
	if !t.IsBalanced && json.Unmarshal(text, &t.Classes) != nil {
		*t = Threshold{isInvalid: true}
	}
	return nil
}
