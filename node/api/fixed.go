package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
)

// FixedWeights are vote weights that the user has chosen, by member name. They replace the weights that a node learns.
// Unnamed members get 1, and 0 excludes a member. An empty map fixes nothing.
type FixedWeights map[string]float64

// FixedReason explains fixed weights in a reply.
const FixedReason = "the weights are fixed, not learned"

// maxFixedWeight keeps sums of weights far from overflow.
const maxFixedWeight = 1e9

// ParseFixedWeights reads pairs such as "knn=2".
func ParseFixedWeights(pairs []string) (FixedWeights, error) {
	w := FixedWeights{}
	for _, pair := range pairs {
		name, number, _ := strings.CutLast(pair, "=")
		name = strings.TrimSpace(name)
		weight, err := strconv.ParseFloat(strings.TrimSpace(number), 64)
		if name == "" || err != nil {
			return nil, fmt.Errorf("%.40q is not NAME=NUMBER: write the weights as knn=2,svm=0.5", pair)
		}
		if _, isRepeated := w[name]; isRepeated {
			return nil, fmt.Errorf("%.40q has two weights: name each member once", name)
		}
		w[name] = weight
	}
	return w, w.Check()
}

// Names returns the names in w, sorted.
func (w FixedWeights) Names() []string { return slices.Sorted(maps.Keys(w)) }

// Check returns an error if a weight is negative, too large or NaN.
func (w FixedWeights) Check() error {
	for _, name := range w.Names() {
		if weight := w[name]; !(weight >= 0 && weight <= maxFixedWeight) {
			return fmt.Errorf("the weight of %.40q is %v: use a number from 0 to %g", name, weight, maxFixedWeight)
		}
	}
	return nil
}

// UnmarshalJSON reads and checks an object of numbers. It refuses null, which would otherwise exclude a member.
func (w *FixedWeights) UnmarshalJSON(text []byte) error {
	var given map[string]*float64
	if json.Unmarshal(text, &given) != nil || slices.Contains(slices.Collect(maps.Values(given)), nil) {
		return errors.New(`weights needs a number for each member's name, such as {"knn": 2, "svm": 1}. ` +
			`A feature named weights belongs inside "features"`)
	}
	*w = FixedWeights{}
	for name, weight := range given {
		(*w)[name] = *weight
	}
	return w.Check()
}
