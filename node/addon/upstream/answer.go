package upstream

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// An answer is what a server said about one row: a label, probabilities, or both.
type answer struct {
	label   string             // the label's name or class index, or the predicted number
	scores  []float64          // one score per label, by class index
	named   map[string]float64 // scores by label name, as an alternative to scores
	trained bool               // the server says that the row was in its training data
	problem string             // why the reply has no single reading, or ""
}

// parseAnswer interprets a server's decoded JSON answer for one row: {"prediction":0}, [0], "[0]", "setosa",
// {"Class":"setosa"}, {"predictions":[[0.9,0.1]]} and the like.
func parseAnswer(value any, card ml.Card) (answer, error) { return parseValue(value, card, false) }

// LabelIn returns the label in a decoded JSON value, or "" if it has none.
func LabelIn(value any) string {
	a, _ := parseAnswer(value, ml.Card{}) // on error, the label is empty
	return a.label
}

// parseValue parses part of an answer. A list of integers such as [0,1] could be the labels of two rows, so it is read as
// scores only if the value is known to belong to one row (isRow).
func parseValue(value any, card ml.Card, isRow bool) (a answer, err error) {
	if x, ok := number(value); ok {
		return answer{label: strconv.FormatFloat(x, 'f', -1, 64)}, nil
	}
	switch value := value.(type) {
	case string:
		if slices.Contains(card.Labels, value) {
			return answer{label: value}, nil
		}
		if inner := []byte(value); strings.IndexAny(value, "[{") == 0 && json.Valid(withoutNaN(inner)) {
			return parseValue(decode(inner), card, isRow) // the app encoded its JSON twice
		}
		if one := pythonList.FindStringSubmatch(value); one != nil {
			value = one[1]
		}
		return answer{label: value}, nil
	case bool:
		return answer{label: map[bool]string{true: "True", false: "False"}[value]}, nil
	case []any:
		if len(value) == 1 || len(value) > 1 && startsWithLabel(value, card) {
			return parseValue(value[0], card, true)
		}
		if scores := ranked(value); len(scores) > 0 {
			return answer{named: scores}, nil
		}
		if !isRow && !slices.ContainsFunc(value, func(x any) bool { return !isWhole(x) }) && len(value) > 0 {
			return a, refuse("the server returned %d classes for one row: %.100s", len(value), toJSON(value))
		}
		for _, x := range value {
			if x, ok := number(x); ok {
				a.scores = append(a.scores, x)
			}
		}
		if len(value) > 0 && len(a.scores) == len(value) {
			return a, nil
		}
	case []output:
		return parseOutputs(value, card)
	case map[string]any:
		return parseObject(value, card)
	}
	return answer{}, refuse("the server returned no prediction: %.100s", toJSON(value))
}

// startsWithLabel reports whether list[0] is the predicted label. That is so for a label with its score, as in ["cat",0.9] or
// [1,0.9], and for a picture model's list of labels, as in ["cat","dog"].
func startsWithLabel(list []any, card ml.Card) bool {
	name, isName := list[0].(string)
	score, isScore := number(list[1])
	isIndex := isWhole(list[0]) && !isWhole(list[1]) && score > 0.02 // [1,2e-9] is not label 1 but two scores, with 1.0 written as 1
	isLabel := isName && (!card.Predicts() || labelIndex(card.Labels, name) >= 0)
	return len(list) == 2 && isScore && (isName || isIndex) || card.TakesFile() && isLabel
}

// ranked returns the scores in a list of ["cat",0.9] or of {"label":"cat","score":0.9}, or nil.
func ranked(list []any) map[string]float64 {
	scores := map[string]float64{}
	for _, item := range list {
		object, _ := item.(map[string]any)
		score, ok := number(cmp.Or(object["score"], object["probability"], object["confidence"], object["prob"]))
		if pair, _ := item.([]any); len(pair) == 2 {
			score, ok = number(pair[1])
		}
		label := cmp.Or(LabelIn(item), LabelIn(object["name"]))
		if _, isTwice := scores[label]; !ok || label == "" || isTwice { // a repeated label suggests answers for several rows
			return nil
		}
		scores[label] = score
	}
	return scores
}

// pythonList matches the text of a Python list with one value: [2], ['setosa'] or [np.int64(2)].
var pythonList = regexp.MustCompile(`^\[(?:np\.\w+\()?['"]?([^][,'"()]+)['"]?\)?\]$`)

func number(value any) (float64, bool) {
	if n, ok := value.(json.Number); ok {
		x, err := n.Float64()
		return x, err == nil
	}
	x, ok := value.(float64)
	return x, ok
}

// isWhole reports whether a JSON number was written as an integer. Python writes a label as 1, a probability as 1.0.
func isWhole(value any) bool {
	n, ok := value.(json.Number)
	return ok && !strings.ContainsAny(string(n), ".eE")
}

func parseObject(value map[string]any, card ml.Card) (a answer, err error) {
	names, scores := slices.Sorted(maps.Keys(value)), numbersIn(value)
	if scores != nil && len(card.Labels) > 0 && (classList{names: names}).fits(card.Labels) {
		return answer{named: scores}, nil // even if a class has the name of a usual key, such as ok or result
	}
	if err := errorIn(value); err != nil {
		return a, err
	}
	keys, spellings := map[string]any{}, map[string]string{} // the object's values and names by normalized key
	for _, name := range names {
		keys[ml.ColumnKey(name)], spellings[ml.ColumnKey(name)] = value[name], name
	}
	searchKeys := labelKeys
	if scores == nil || card.Number != nil || normalize(slices.Collect(maps.Values(scores))) == nil || slices.ContainsFunc(names, isMetadataKey) {
		searchKeys = keysFor(value, card) // the object is not a probability map such as {"died":0.2,"survived":0.8}
	}
	classes := classesIn(keys, card)
	if slices.ContainsFunc(scoreKeys, func(k string) bool { return isList(keys[k]) }) {
		delete(keys, classes.key) // the list names the probabilities, so its first class need not be the prediction
	}
	a, found := findPrediction(keys, searchKeys, spellings, card)
	a.trained, _ = value["trained"].(bool)
	for _, key := range scoreKeys {
		if byName, _ := keys[key].(map[string]any); numbersIn(byName) != nil {
			a.scores, a.named = nil, numbersIn(byName)
			return a, nil
		}
		if s, err := parseValue(keys[key], ml.Card{}, true); err == nil && s.label == "" {
			a.scores, a.named = s.scores, s.named
			return classes.name(a, card.Labels), nil
		}
	}
	switch {
	case found:
		return classes.name(a, card.Labels), nil
	case scores != nil:
		return answer{named: scores}, nil
	}
	no := &refusal{reason: fmt.Sprintf(`the server returned no prediction: %.100s. Use this format: {"prediction": 1}`, toJSON(value)), kind: unreadable}
	if hasFraction(value) { // its model has run, so the errors for other request formats are beside the point
		no.kind = wrongLabel
	}
	return answer{}, no
}

// hasFraction reports whether an object has a number that may be a model's output, unlike an error code or a version.
func hasFraction(object map[string]any) bool {
	for name, value := range object {
		if _, ok := number(value); ok && !isWhole(value) && (!isMetadataKey(name) || isConfidenceName(name) || strings.Contains(name, "prob")) {
			return true
		}
	}
	return false
}

func isList(value any) bool {
	_, ok := value.([]any)
	return ok
}

// A classList holds the classes that a reply lists beside its probabilities: {"classes":["b","a"],"probabilities":[0.9,0.1]}.
type classList struct {
	key   string
	names []string
}

var isClassListKey = regexp.MustCompile(`(class|classes|labels?|species|categories|(class|label|target)(names|ids))$|^names$`).MatchString

// classesIn returns an object's list of two or more distinct classes, if any. It prefers one that fits the card.
func classesIn(object map[string]any, card ml.Card) (best classList) {
	for _, key := range slices.Sorted(maps.Keys(object)) {
		list, _ := object[key].([]any)
		if len(list) == 1 {
			list, _ = list[0].([]any) // a batch of one row
		}
		if len(list) < 2 || !isClassListKey(key) {
			continue
		}
		c := classList{key: key}
		for _, item := range list {
			switch item.(type) {
			case string, bool, json.Number:
				a, _ := parseAnswer(item, card) // on error, the label is empty
				c.names = append(c.names, a.label)
			}
		}
		isDistinct := len(slices.Compact(slices.Sorted(slices.Values(c.names)))) == len(list)
		if isDistinct && (best.names == nil || c.fits(card.Labels) && !best.fits(card.Labels)) {
			best = c
		}
	}
	return best
}

func (c classList) fits(labels []string) bool {
	return len(labels) == 0 || !slices.ContainsFunc(c.names, func(name string) bool { return labelIndex(labels, name) < 0 })
}

// name returns a with its scores named after the classes. If these are unknown and a has a label, the scores stay unnamed,
// and verification checks their order against the label.
func (c classList) name(a answer, labels []string) answer {
	if c.names == nil || len(c.names) != len(a.scores) || a.label != "" && !c.fits(labels) {
		return a
	}
	a.named = map[string]float64{}
	for i, name := range c.names {
		a.named[name] = a.scores[i]
	}
	a.scores = nil
	return a
}

// numbersIn returns the object as a map of numbers, or nil unless it has two or more values and all are numbers.
func numbersIn(value map[string]any) map[string]float64 {
	numbers := map[string]float64{}
	for name, x := range value {
		if x, ok := number(x); ok {
			numbers[name] = x
		}
	}
	if len(value) < 2 || len(numbers) < len(value) {
		return nil
	}
	return numbers
}

// errorIn returns the "error" field of an answer as an error, or nil. A third of small servers send errors with status 200.
func errorIn(value any) error {
	object, _ := value.(map[string]any)
	for name, problem := range object {
		if strings.EqualFold(name, "error") && problem != nil && problem != "" && problem != false {
			return &refusal{reason: fmt.Sprintf("the server says: %.200s", toJSON(problem)), kind: explained}
		}
	}
	return nil
}

func toJSON(value any) []byte {
	b, _ := json.Marshal(value)
	return b
}
