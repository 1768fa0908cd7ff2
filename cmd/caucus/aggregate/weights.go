package aggregate

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/node/model/upstream/curl"

	"caucus/node/api"
)

// NewApps returns the apps at the given sources, with unique names. weights has a number for each app, or pairs such as
// localhost:5001=2. An app without a weight has 1.
func NewApps(names, sources, weights []string) ([]*App, error) {
	plain := numberRepeats(names)
	names = numberRepeats(withModels(names, sources))
	var apps []*App
	for i, source := range sources {
		apps = append(apps, &App{Name: names[i], Source: source, Weight: 1, checked: map[string]bool{}})
	}
	fixed, err := parseWeights(names, weights)
	if err != nil {
		return nil, err
	}
	for _, name := range fixed.Names() {
		i := slices.Index(names, name)
		if i < 0 {
			i = slices.Index(plain, name)
		}
		if i < 0 {
			i = slices.Index(sources, name) // a name lacks the query
		}
		if i < 0 {
			return nil, fmt.Errorf("no server is named %.40q: use %s, or a number for each", curl.Display(name), strings.Join(names, ", "))
		}
		apps[i].Weight = fixed[name]
	}
	if !slices.ContainsFunc(apps, func(a *App) bool { return a.Weight > 0 }) {
		return nil, errors.New("every server has the weight 0: give one a positive weight")
	}
	return apps, nil
}

func parseWeights(names, weights []string) (api.FixedWeights, error) {
	if len(weights) == 0 || strings.Contains(weights[0], "=") {
		return api.ParseFixedWeights(weights)
	}
	if len(weights) != len(names) {
		return nil, fmt.Errorf("the %d servers need as many weights, not %d", len(names), len(weights))
	}
	fixed := api.FixedWeights{}
	for i, text := range weights {
		weight, err := strconv.ParseFloat(strings.TrimSpace(text), 64)
		if err != nil {
			return nil, fmt.Errorf("%.40q is no number: write the weights as 2,1,0.5", text)
		}
		fixed[names[i]] = weight
	}
	return fixed, fixed.Check()
}
