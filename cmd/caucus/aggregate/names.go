package aggregate

import (
	"fmt"
	"regexp"
	"slices"

	"caucus/node/model/upstream/curl"
)

// modelParameter matches the part of a query that selects a model. No other is shown, since it may be a credential.
var modelParameter = regexp.MustCompile(`(?i)[?&]((?:model|algo|algorithm|classifier|estimator|method|version)` +
	`(?:[_-]?(?:name|type|id))?=[\w.-]{1,30})(?:&|$)`)

// withModels adds to each repeated name the model that its URL selects, as in localhost:5001/predict?model=knn.
func withModels(names, sources []string) []string {
	longer := slices.Clone(names)
	for i, name := range names {
		isRepeated := slices.Contains(names[:i], name) || slices.Contains(names[i+1:], name)
		if found := modelParameter.FindStringSubmatch(curl.Identity(sources[i])); found != nil && isRepeated {
			longer[i] += "?" + found[1]
		}
	}
	return longer
}

// numberRepeats adds its position to each name that an earlier one has.
func numberRepeats(names []string) []string {
	unique := slices.Clone(names)
	for i := range unique {
		if slices.Contains(unique[:i], unique[i]) {
			unique[i] += fmt.Sprintf(" (%d)", i+1)
		}
	}
	return unique
}
