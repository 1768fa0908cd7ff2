package sniff

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
)

// This file has all key words. The lists are closed: an app with another key is served with --reply.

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

// classNameKeys are the keys under which an app may name the class, beside its index.
var classNameKeys = []string{"result", "output", "answer", "outcome", "predictiontext", "predictionlabel"}

// isMetadataKey reports whether a JSON key usually holds something other than the prediction, such as a status or version.
var isMetadataKey = regexp.MustCompile(`(?i)prob|confiden|version|^(status|success|ok|code|message|msg|detail|error|trace|trained|id|model|time|count)$`).MatchString

var statusValues = []string{"0", "1", "200", "True", "False"}

// itemScoreKeys are the keys of a score in a list such as [{"label":"cat","score":0.9}].
var itemScoreKeys = []string{"score", "probability", "confidence", "prob"}

var isClassListKey = regexp.MustCompile(`(class|classes|labels?|species|categories|(class|label|target)(names|ids))$|^names$`).MatchString

// isConfidenceName reports whether the name of an output suggests a confidence or an interval, and not the prediction.
var isConfidenceName = regexp.MustCompile(`(?i)confiden|proba|certain|likelihood|\b(lower|upper|bound|interval|std)\b`).MatchString

// isPredictionKey reports whether a name, normalized by ml.ColumnKey, is like "predicted price" or "final prediction".
func isPredictionKey(key string) bool {
	return strings.HasPrefix(key, "predicted") || strings.HasSuffix(key, "prediction")
}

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

var questionPrefix = regexp.MustCompile(`^(is|has|will|predicted)`)

var negations = []string{"no", "not", "non", "free"}

// classIn returns the index of the only class that a key names, as isFraud and loan_approved do, or -1.
func classIn(key string, labels []string) int {
	if i := contract.OnlyMatch(labels, key, ml.ColumnKey); i >= 0 {
		return i
	}
	if i := contract.OnlyMatch(labels, questionPrefix.ReplaceAllString(ml.ColumnKey(key), ""), ml.ColumnKey); i >= 0 {
		return i
	}
	words := wordsOf(key)
	isInKey := func(label string) bool { return slices.Contains(words, ml.ColumnKey(label)) }
	i := slices.IndexFunc(labels, isInKey)
	if slices.ContainsFunc(labels[i+1:], isInKey) || slices.ContainsFunc(words, func(w string) bool { return slices.Contains(negations, w) }) {
		return -1
	}
	return i
}

// isQuestion reports whether a normalized key is just a class, or asks for it, as isfraud does.
func isQuestion(key, class string) bool {
	return slices.Contains([]string{"", "is", "has", "will"}, strings.TrimSuffix(key, ml.ColumnKey(class)))
}

// A rank says how strongly the name of a field proposes it as the prediction.
type rank int

const (
	explicit  rank = iota // "prediction", "label", or the target's name
	vague                 // "result" or "data", which may also hold a status
	likely                // the only key like "predicted_price"
	onlyField             // the only key that means nothing else
	echoed                // a usual key that is also a feature's name
	unnamed               // its name says nothing, so it is only ever a rival
)

type rankedKey struct {
	name string
	rank rank
}

// rankKeys sorts the keys of an object, the most likely first. If the object seems to be a probability distribution,
// only the usual keys count.
func rankKeys(names []string, card ml.Card, isDistribution bool) []rankedKey {
	const maxGuessed = 100
	firstVague := slices.Index(labelKeys, "result")
	usual := slices.Insert(slices.Clone(labelKeys), firstVague, ml.ColumnKey(card.Target))
	if isDistribution || card.Target == "" {
		usual[firstVague] = labelKeys[0]
	}
	keys := make([]rankedKey, len(names))
	positions, counts := map[string]int{}, map[rank]int{}
	for i, name := range names {
		key := ml.ColumnKey(name)
		position := slices.Index(usual, key)
		isClass := len(card.Labels) > 2 && contract.LabelIndex(card.Labels, name) >= 0 // it holds a probability
		r := unnamed
		switch {
		case position >= 0 && card.Find(name) >= 0:
			r = echoed
		case position > firstVague:
			r = vague
		case position >= 0:
			r = explicit
		case isDistribution || len(names) > maxGuessed || isClass:
		case card.Find(name) >= 0 || slices.Contains(scoreKeys, key) || isMetadataKey(name):
		case isPredictionKey(key):
			r = likely
		default:
			r = onlyField
		}
		keys[i] = rankedKey{name: name, rank: r}
		positions[name] = position
		counts[r]++
	}
	hasPrediction := slices.Contains(names, "prediction")
	counts[onlyField] += counts[likely]
	for i, key := range keys {
		isGuess := key.rank == likely || key.rank == onlyField
		if isGuess && (hasPrediction || counts[key.rank] > 1) {
			keys[i].rank = unnamed
		}
	}
	slices.SortStableFunc(keys, func(a, b rankedKey) int {
		return cmp.Or(cmp.Compare(a.rank, b.rank), positions[a.name]-positions[b.name])
	})
	return keys
}
