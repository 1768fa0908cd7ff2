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
	label   string             // its name, or its number among the labels
	scores  []float64          // of each label, in order
	named   map[string]float64 // or by name
	trained bool               // as in ml.Prediction
}

// Where servers put the label and the probabilities, as ml.ColumnKey writes it. Names come before numbers,
// because two servers may number the labels differently.
var (
	labelKeys = []string{
		"label", "classname", "predictedlabel", "predictedclass", "predictedspecies", "species", "flower", "class", "irisclass",
		"scoredlabels", // of Azure's Designer
		"prediction", "predictions", "predicted", "result", "results", "output", "outputs", "answer", "data",
	}
	scoreKeys = []string{"probabilities", "probability", "proba", "predictproba", "scores", "confidence"}
)

// read understands what a server says about one row: {"prediction":0}, [0], "[0]", "setosa", {"Class":"setosa"},
// {"predictions":[[0.9,0.1]]} and the like.
func read(said any, card ml.Card) (answer, error) { return readPart(said, card, false) }

// LabelIn returns the label in a value of JSON, or "".
func LabelIn(said any) string {
	a, _ := read(said, ml.Card{}) // else it has no label
	return a.label
}

// readPart reads a part of what a server says. It may be scores only if they are certainly of a single row.
func readPart(said any, card ml.Card, isRow bool) (a answer, err error) {
	if x, ok := number(said); ok {
		return answer{label: strconv.FormatFloat(x, 'f', -1, 64)}, nil
	}
	switch said := said.(type) {
	case string:
		if inner := []byte(said); strings.IndexAny(said, "[{") == 0 && json.Valid(withoutNaN(inner)) && !slices.Contains(card.Labels, said) {
			return readPart(decode(inner), card, isRow) // json.dumps in a program that makes JSON by itself
		}
		if one := pythonList.FindStringSubmatch(said); one != nil {
			said = one[1]
		}
		return answer{label: said}, nil
	case bool:
		return answer{label: map[bool]string{true: "True", false: "False"}[said]}, nil
	case []any:
		if len(said) == 1 || len(said) > 1 && startsWithLabel(said, card) {
			return readPart(said[0], card, true)
		}
		if scores := ranked(said); len(scores) > 0 {
			return answer{named: scores}, nil
		}
		if !isRow && !slices.ContainsFunc(said, func(x any) bool { return !isWhole(x) }) && len(said) > 0 {
			return a, refuse("the server answers with %d labels for one row: %.100s", len(said), show(said))
		}
		for _, x := range said {
			if x, ok := number(x); ok {
				a.scores = append(a.scores, x)
			}
		}
		if len(said) > 0 && len(a.scores) == len(said) {
			return a, nil
		}
	case map[string]any:
		return readObject(said, card)
	}
	return answer{}, refuse("the server answers without a prediction: %.100s", show(said))
}

// startsWithLabel reports whether a list is like ["cat",0.9] or [1,0.9], or ranks the labels of a picture.
func startsWithLabel(list []any, card ml.Card) bool {
	name, isName := list[0].(string)
	score, isScore := number(list[1])
	isIndex := isWhole(list[0]) && !isWhole(list[1]) && score > 0.02 // JavaScript writes two scores as [1,2e-9]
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
		if _, isTwice := scores[label]; !ok || label == "" || isTwice { // then these may be several rows
			return nil
		}
		scores[label] = score
	}
	return scores
}

// pythonList matches the text of a Python list with one value: [2], ['setosa'] or [np.int64(2)].
var pythonList = regexp.MustCompile(`^\[(?:np\.\w+\()?['"]?([^][,'"()]+)['"]?\)?\]$`)

func number(said any) (float64, bool) {
	if n, ok := said.(json.Number); ok {
		x, err := n.Float64()
		return x, err == nil
	}
	x, ok := said.(float64)
	return x, ok
}

// isWhole reports whether a number was written without a point. Python writes the probability 1 as 1.0, and the label
// 1 as 1.
func isWhole(said any) bool {
	n, ok := said.(json.Number)
	return ok && !strings.ContainsAny(string(n), ".eE")
}

func readObject(said map[string]any, card ml.Card) (a answer, err error) {
	if err := problemIn(said); err != nil {
		return a, err
	}
	names := slices.Sorted(maps.Keys(said))
	keys := map[string]any{} // in any spelling
	for _, name := range names {
		keys[ml.ColumnKey(name)] = said[name]
	}
	scores := numbersIn(said)
	places := labelKeys
	if scores == nil || shares(slices.Collect(maps.Values(scores))) == nil || slices.ContainsFunc(names, isBeside) {
		places = keysFor(names, card) // else each name is a label, as in {"died":0.2,"survived":0.8}
	}
	found := slices.ContainsFunc(places, func(key string) bool {
		part, ok := keys[key]
		if ok {
			delete(keys, key) // no part is read twice
			a, err = readPart(part, card, false)
		}
		return ok && err == nil
	})
	a.trained, _ = said["trained"].(bool)
	for _, key := range scoreKeys {
		if s, err := readPart(keys[key], ml.Card{}, true); err == nil && s.label == "" {
			a.scores, a.named = s.scores, s.named
			return a, nil
		}
	}
	switch {
	case found:
		return a, nil
	case scores != nil:
		return answer{named: scores}, nil
	}
	return answer{}, refuse(`the server answers without a prediction: %.100s. Call it so: {"prediction": 1}`, show(said))
}

// isBeside reports whether a name is one of those that servers send beside a prediction, or in place of it.
var isBeside = regexp.MustCompile(`(?i)prob|confiden|version|^(status|success|ok|code|message|msg|detail|error|trace|trained|id|model|time|count)$`).MatchString

// keysFor returns where the prediction may be, the best place first. An app may call it like the column, or as it likes.
func keysFor(names []string, card ml.Card) []string {
	target := ml.ColumnKey(card.Target)
	var likely, others []string
	for _, name := range names {
		key := ml.ColumnKey(name)
		switch {
		case len(names) > 100 || slices.Contains(labelKeys, key) || slices.Contains(scoreKeys, key) || isBeside(name):
		case card.Find(name) >= 0: // it repeats the question
		case len(card.Labels) > 2 && labelIndex(card.Labels, name) >= 0: // a probability
		case strings.HasPrefix(key, "predicted") || strings.HasSuffix(key, "prediction"):
			likely = append(likely, key)
		default:
			others = append(others, key)
		}
	}
	if likely == nil {
		likely = others
	}
	if len(likely) > 1 || slices.Contains(names, "prediction") { // if that is null, nothing stands in for it
		likely = nil
	}
	vague := slices.Index(labelKeys, "result") // from here on, a key may also hold "success"
	return slices.Concat(labelKeys[:vague], []string{target}, labelKeys[vague:], likely)
}

// numbersIn returns an object that has several numbers and nothing else, or nil.
func numbersIn(said map[string]any) map[string]float64 {
	numbers := map[string]float64{}
	for name, x := range said {
		if x, ok := number(x); ok {
			numbers[name] = x
		}
	}
	if len(said) < 2 || len(numbers) < len(said) {
		return nil
	}
	return numbers
}

// problemIn returns the error in an answer: a third of the small servers send it with status 200.
func problemIn(said any) error {
	object, _ := said.(map[string]any)
	for name, problem := range object {
		if strings.EqualFold(name, "error") && problem != nil && problem != "" && problem != false {
			return &refusal{reason: fmt.Sprintf("the server says: %.200s", show(problem)), telling: inWords}
		}
	}
	return nil
}

func show(said any) []byte {
	b, _ := json.Marshal(said)
	return b
}
