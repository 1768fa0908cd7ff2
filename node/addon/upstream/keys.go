package upstream

import (
	"cmp"
	"fmt"
	"maps"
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

// keysFor returns the normalized keys that may hold the prediction in object, most likely first.
func keysFor(object map[string]any, card ml.Card) []string {
	var likely, others, echoed []string
	var hasLogarithm, hasOtherNumber bool // if both, either may be the prediction
	for _, name := range slices.Sorted(maps.Keys(object)) {
		key := ml.ColumnKey(name)
		switch {
		case len(object) > 100:
		case card.Find(name) >= 0:
			echoed = append(echoed, key)
		case slices.Contains(labelKeys, key) || slices.Contains(scoreKeys, key) || isMetadataKey(name):
		case len(card.Labels) > 2 && labelIndex(card.Labels, name) >= 0: // skip a key named after a label: it holds a probability
		case isPredictionKey(key):
			hasLogarithm = hasLogarithm || isLogarithm(name, card.Target)
			likely = append(likely, key)
		default:
			_, isNumeric := number(object[name])
			others, hasOtherNumber = append(others, key), hasOtherNumber || isNumeric
		}
	}
	// Guess only if one key fits and "prediction" is absent.
	_, hasPrediction := object["prediction"]
	if len(others) > 1 || likely != nil || hasPrediction {
		others = nil
	}
	if len(likely) > 1 || hasPrediction || hasLogarithm && hasOtherNumber {
		likely = nil
	}
	vague := slices.Index(labelKeys, "result") // keys from here on may hold a status such as "success"
	vagueKeys := labelKeys[vague:]
	if _, isBool := object["result"].(bool); isBool { // it may be a status, but is more likely than a guess
		vagueKeys = slices.Concat(vagueKeys[1:], vagueKeys[:1])
	}
	rest := slices.Concat(likely, vagueKeys, others)
	if likely != nil && resultPrecedes(object, likely[0], card) {
		rest = slices.Concat(vagueKeys, likely)
	}
	keys := slices.Concat(labelKeys[:vague], []string{ml.ColumnKey(card.Target)}, rest)
	rank := func(key string) int { return min(1, 1+slices.Index(echoed, key)) } // echoed inputs come last
	slices.SortStableFunc(keys, func(a, b string) int { return rank(a) - rank(b) })
	return keys
}

// resultPrecedes reports whether a field such as "result" has the prediction, and not the normalized key other, such as
// "rawprediction". It has unless it may be a status, and the other value is clearly a prediction.
func resultPrecedes(object map[string]any, other string, card ml.Card) bool {
	values := map[string]any{}
	for name, value := range object {
		values[ml.ColumnKey(name)] = value
	}
	vagueKeys := labelKeys[slices.Index(labelKeys, "result"):]
	i := slices.IndexFunc(vagueKeys, func(key string) bool { return values[key] != nil })
	if i < 0 || !card.Predicts() {
		return false
	}
	result, err := parseValue(values[vagueKeys[i]], card, false)
	if _, isBool := values[vagueKeys[i]].(bool); isBool || err != nil || result.toPrediction(card).Abstain != "" {
		return false
	}
	label := LabelIn(values[other])
	if card.Number != nil {
		return !isNumber(label) || !slices.Contains([]string{"0", "1", "200"}, result.label)
	}
	return onlyMatch(card.Labels, label, strings.ToLower) < 0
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
var classNameKeys = []string{"result", "output", "answer", "outcome", "decision", "predictiontext", "predictionlabel"}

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
