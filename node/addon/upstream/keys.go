package upstream

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
)

// This file finds the key under which a JSON object has the prediction.

// The JSON keys under which servers return the label and the probabilities, normalized by ml.ColumnKey. Keys that usually
// hold a label's name come first, because two servers may number their labels differently.
var (
	labelKeys = []string{
		"label", "classname", "predictedlabel", "predictedclass", "predictedspecies", "species", "flower", "class", "irisclass",
		"scoredlabels", // used by Azure ML Designer
		"prediction", "predictions", "predicted", "result", "results", "output", "outputs", "answer", "data",
	}
	scoreKeys = []string{"probabilities", "probability", "proba", "predictproba", "scores", "confidence"}
)

// isMetadataKey reports whether a JSON key usually holds something other than the prediction, such as a status or version.
var isMetadataKey = regexp.MustCompile(`(?i)prob|confiden|version|^(status|success|ok|code|message|msg|detail|error|trace|trained|id|model|time|count)$`).MatchString

var wordPattern = regexp.MustCompile(`\p{Lu}+\p{Ll}*|\p{Ll}+`)

// wordsOf splits a name such as is_fraud or isFraud into lower-case words.
func wordsOf(name string) []string {
	return strings.Fields(strings.ToLower(strings.Join(wordPattern.FindAllString(name, 20), " ")))
}

// isLogarithm reports whether a name is that of a logarithm, and the target's name is not.
func isLogarithm(name, target string) bool {
	key := ml.ColumnKey(target)
	return slices.Contains(wordsOf(name), "log") && !strings.Contains(key, "log") && !strings.HasPrefix(key, "ln")
}

// hasPowerOf reports whether object has a number of which value is the logarithm.
func hasPowerOf(value any, object map[string]any) bool {
	x, isNumeric := number(value)
	for _, other := range object {
		y, ok := number(other)
		isNear := func(power float64) bool { return math.Abs(power-y) < 0.02*y }
		if isNumeric && ok && (isNear(math.Exp(x)) || isNear(math.Expm1(x)) || isNear(math.Pow(10, x))) {
			return true
		}
	}
	return false
}

// keysFor returns the normalized keys that may hold the prediction in object, most likely first.
func keysFor(object map[string]any, card ml.Card) []string {
	var likely, others, echoed []string
	values := map[string]any{} // by normalized key
	hasTwoScales := false      // a logarithm and its power, either of which may be the prediction
	for _, name := range slices.Sorted(maps.Keys(object)) {
		key := ml.ColumnKey(name)
		values[key] = object[name]
		switch {
		case len(object) > 100:
		case card.Find(name) >= 0:
			echoed = append(echoed, key)
		case slices.Contains(labelKeys, key) || slices.Contains(scoreKeys, key) || isMetadataKey(name):
		case len(card.Labels) > 2 && labelIndex(card.Labels, name) >= 0: // skip a key named after a label: it holds a probability
		case isPredictionKey(key):
			hasTwoScales = hasTwoScales || isLogarithm(name, card.Target) && hasPowerOf(object[name], object)
			likely = append(likely, key)
		default:
			others = append(others, key)
		}
	}
	// Guess only if one key fits and "prediction" is absent.
	_, hasPrediction := object["prediction"]
	if len(others) > 1 || likely != nil || hasPrediction {
		others = nil
	}
	if len(likely) > 1 || hasPrediction || hasTwoScales {
		likely = nil
	}
	vague := slices.Index(labelKeys, "result") // keys from here on may hold a status such as "success"
	keys := slices.Concat(labelKeys[:vague], []string{ml.ColumnKey(card.Target)}, byClarity(labelKeys[vague:], likely, values, card), others)
	rank := func(key string) int { return min(1, 1+slices.Index(echoed, key)) } // echoed inputs come last
	slices.SortStableFunc(keys, func(a, b string) int { return rank(a) - rank(b) })
	return keys
}

// byClarity orders vague keys, such as "result", and likely ones, such as "predictedfare" or "rawprediction". A vague key
// comes first, unless its value may be a status and another is more clearly a prediction.
func byClarity(vague, likely []string, values map[string]any, card ml.Card) []string {
	const (
		className = iota
		indexOrNumber
		maybeStatus
		maybeScore
		unfit
	)
	clarity := func(key string) int {
		if !isFlat(values[key]) { // parsing it here and again later would double the time at each level
			return indexOrNumber
		}
		a, err := parseValue(values[key], card, false)
		_, isBool := values[key].(bool)
		isLikely := slices.Contains(likely, key)
		switch {
		case err != nil || card.Predicts() && a.toPrediction(card).Abstain != "":
			return unfit
		case !card.Predicts() && isLikely, !isBool && onlyMatch(card.Labels, a.label, strings.ToLower) >= 0 && (isLikely || !isNumber(a.label)):
			return className
		case isBool && key == "result":
			return maybeStatus
		case card.Number == nil && isLikely && a.isFraction():
			return maybeScore
		case card.Number != nil && isLikely && !strings.HasPrefix(key, "predicted"):
			return maybeScore
		case card.Number != nil && !isLikely && slices.Contains([]string{"0", "1", "200"}, a.label) && key == "result":
			return maybeStatus
		}
		return indexOrNumber
	}
	keys := slices.DeleteFunc(slices.Concat(vague, likely), func(key string) bool { return values[key] == nil })
	ranks := map[string]int{}
	for _, key := range keys {
		ranks[key] = clarity(key)
	}
	slices.SortStableFunc(keys, func(a, b string) int { return ranks[a] - ranks[b] })
	return keys
}

// isFlat reports whether a JSON value is a scalar, or a list or object of scalars.
func isFlat(value any) bool {
	cells, _ := value.([]any)
	if object, ok := value.(map[string]any); ok {
		cells = slices.Collect(maps.Values(object))
	} else if cells == nil {
		cells = []any{value}
	}
	return !slices.ContainsFunc(cells, func(cell any) bool {
		text, _ := cell.(string)
		_, isObject := cell.(map[string]any)
		return isObject || isList(cell) || strings.HasPrefix(text, "{") || strings.HasPrefix(text, "[")
	})
}

// findPrediction parses the first of keys whose value fits the card, or else the first that has any prediction. It deletes the
// keys that it has tried from object. names has the reply's spelling of each key.
func findPrediction(object map[string]any, keys []string, names map[string]string, card ml.Card) (first answer, found bool) {
	otherClassKey := "" // it holds an unknown class, so the reply's class indexes may be of another task
	for _, key := range keys {
		value, ok := object[key]
		if !ok {
			continue
		}
		delete(object, key)
		a, err := parseValue(value, card, false)
		if err != nil {
			continue
		}
		a = a.underKey(names[key], value, card)
		fits := !card.Predicts() || a.toPrediction(card).Abstain == ""
		if fits && (otherClassKey == "" || slices.Contains(card.Labels, a.label)) {
			return a.checkedAgainst(object, card), true
		}
		if fits {
			const text = "the server returned %.100s as its %.40s, but the classes are %.200s. Return a class there, or leave that field out"
			first.problem = fmt.Sprintf(text, first.label, otherClassKey, strings.Join(card.Labels, ", "))
		}
		if !found {
			first, found = a, true
		}
		if _, isText := value.(string); !isText || a.problem != "" { // only a text may be meant for display
			break
		}
		if card.Number == nil {
			otherClassKey = cmp.Or(otherClassKey, key)
		}
	}
	return first, found
}

// classNameKeys are the keys under which an app may name the class, beside its index.
var classNameKeys = []string{"result", "output", "answer", "outcome", "predictiontext", "predictionlabel"}

// checkedAgainst returns a with a problem if it is a class index, and the rest of the reply names another class.
func (a answer) checkedAgainst(rest map[string]any, card ml.Card) answer {
	index := matchLabel(card.Labels, a.label)
	if index < 0 || slices.Contains(card.Labels, a.label) {
		return a
	}
	target := ml.ColumnKey(card.Target)
	for _, key := range append([]string{target}, classNameKeys...) {
		name, _ := rest[key].(string)
		isStatus := key != target && (isMetadataKey(name) || card.Find(key) >= 0) // such as "result":"success", or an echoed input
		if named := onlyMatch(card.Labels, name, strings.ToLower); named >= 0 && named != index && !isStatus {
			const text = "the server returned %.100s and %.100s, which are different classes. Give the order of its classes (--label-names)"
			a.problem = fmt.Sprintf(text, a.label, name)
		}
	}
	return a
}
