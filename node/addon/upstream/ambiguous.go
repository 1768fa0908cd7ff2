package upstream

import (
	"fmt"
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
)

// This file reads the replies that have more than one reading.

var questionPrefix = regexp.MustCompile(`^(is|has|will|predicted)`)

var negations = []string{"no", "not", "non", "free"}

// classIn returns the index of the only class that a key names, as isFraud and loan_approved do, or -1.
func classIn(key string, labels []string) int {
	if i := onlyMatch(labels, key, ml.ColumnKey); i >= 0 {
		return i
	}
	if i := onlyMatch(labels, questionPrefix.ReplaceAllString(ml.ColumnKey(key), ""), ml.ColumnKey); i >= 0 {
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

// underKey returns the answer that a reply gives with value under a key. A lone Boolean or probability usually stands for the
// second class, but in {"is_fraud":true} or {"churn":0.9} it is about the class that the key names.
func (a answer) underKey(name string, value any, card ml.Card) answer {
	key := ml.ColumnKey(name)
	if len(card.Labels) != 2 || a.named != nil || slices.Contains(labelKeys, key) || slices.Contains(card.Labels, a.label) {
		return a
	}
	// Under a key such as loan_approved, an integer may be an encoder's index, whose meaning --label-names must decide.
	mayBeIndex := isWhole(value) && !slices.Contains([]string{"", "is", "has", "will"}, strings.TrimSuffix(key, ml.ColumnKey(card.Labels[0])))
	if classIn(name, card.Labels) != 0 || mayBeIndex {
		return a
	}
	switch x, err := strconv.ParseFloat(a.label, 64); {
	case a.label == "True":
		return answer{label: card.Labels[0]}
	case a.label == "False":
		return answer{label: card.Labels[1]}
	case err != nil || x < 0 || x > 1:
		return a
	case !isWhole(value):
		return answer{named: map[string]float64{card.Labels[0]: x, card.Labels[1]: 1 - x}}
	case key == ml.ColumnKey(card.Target):
		const text = "the server returned %s for %.100s, which is both the target and its first class. Return the class's name, or a Boolean"
		return answer{problem: fmt.Sprintf(text, a.label, card.Target)}
	default:
		return answer{label: card.Labels[1-int(x)]}
	}
}

// A replyStyle settles how to read the replies that fit two readings. It follows from a server's other replies.
type replyStyle struct {
	hasPairs         bool // [0.0,1.0] is the class 0 with its score, since other replies are like [1.0,0.9]
	hasProbabilities bool // 1.0 is the probability of the second class even if a class is named 1, since other replies are like 0.9

	wholeNumbers []int // the answers, if all are whole numbers; see hasIndexes
}

func styleOf(answers []answer) replyStyle {
	return replyStyle{
		hasPairs:         every(answers, answer.mayBePair) && !every(answers, answer.addsUp),
		hasProbabilities: every(answers, answer.mayBeProbability) && slices.ContainsFunc(answers, answer.isFraction),
		wholeNumbers:     wholeNumbers(answers),
	}
}

func wholeNumbers(answers []answer) (numbers []int) {
	for _, a := range answers {
		n, err := strconv.Atoi(a.label)
		if err != nil {
			return nil
		}
		numbers = append(numbers, n)
	}
	return numbers
}

// mayBeIndexes reports whether the classes are numbers other than their indexes, and the answers could all be such indexes.
func mayBeIndexes(numbers []int, labels []string) bool {
	isOutside := func(n int) bool { return n < 0 || n >= len(labels) }
	isNoClass := func(n int) bool { return labelIndex(labels, strconv.Itoa(n)) < 0 }
	return numbers != nil && !slices.ContainsFunc(numbers, isOutside) && slices.ContainsFunc(indexes(len(labels)), isNoClass)
}

// hasIndexes reports whether the answer 3 means labels[3] even if a class is named 3, since another answer is no class.
func (s replyStyle) hasIndexes(labels []string) bool {
	isNoClass := func(n int) bool { return labelIndex(labels, strconv.Itoa(n)) < 0 }
	return slices.ContainsFunc(s.wholeNumbers, isNoClass) && mayBeIndexes(s.wholeNumbers, labels)
}

// mayCountFromOne reports whether the answers are class indexes, none of which is 0.
func mayCountFromOne(numbers []int, labels []string) bool {
	return len(numbers) > 0 && len(labels) > 1 && !slices.ContainsFunc(labels, isNumber) &&
		slices.Min(numbers) > 0 && slices.Max(numbers) <= len(labels)
}

// countsFromOne reports whether one of those indexes is too high by one. The others would then be read as wrong classes.
func (s replyStyle) countsFromOne(labels []string) bool {
	return mayCountFromOne(s.wholeNumbers, labels) && slices.Contains(s.wholeNumbers, len(labels))
}

const countFromZero = "the server seems to count its classes from 1. Count them from 0, or return their names"

// mayHaveStyle reports whether more answers could show a replyStyle that changes some predictions.
func mayHaveStyle(answers []answer, labels []string) bool {
	hasNameClash := len(labels) == 2 && (labels[0] == "1" || labels[1] == "0")
	return every(answers, answer.mayBePair) || hasNameClash && every(answers, answer.mayBeProbability) ||
		mayBeIndexes(wholeNumbers(answers), labels) || mayCountFromOne(wholeNumbers(answers), labels)
}

// parse is parseAnswer for a server with this style.
func (s replyStyle) parse(value any, card ml.Card) (answer, error) {
	a, err := parseAnswer(value, card)
	return s.resolve(a, card.Labels), err
}

// resolve returns a in the reading that fits the style.
func (s replyStyle) resolve(a answer, labels []string) answer {
	switch {
	case s.hasPairs && a.mayBePair():
		a.label, a.scores = strconv.FormatFloat(a.scores[0], 'f', -1, 64), nil
	case s.hasProbabilities && len(labels) == 2 && a.mayBeProbability() && !a.isFraction():
		x, _ := strconv.ParseFloat(a.label, 64) // mayBeProbability has parsed it
		a.label, a.scores = "", []float64{1 - x, x}
	case s.countsFromOne(labels):
		a.problem = countFromZero
	case s.hasIndexes(labels):
		if i, err := strconv.Atoi(a.label); err == nil && i >= 0 && i < len(labels) {
			a.label = labels[i]
		}
	}
	return a
}

// mayBePair reports whether a's scores could be a class, written as a float, and its probability.
func (a answer) mayBePair() bool {
	return a.label == "" && len(a.scores) == 2 && a.scores[0] == math.Trunc(a.scores[0]) && a.scores[1] > 0.02 && a.scores[1] <= 1
}

// addsUp reports whether two scores are probabilities or percentages.
func (a answer) addsUp() bool {
	sum := a.scores[0] + a.scores[1]
	return math.Abs(sum-1) < 1e-3 || math.Abs(sum-100) < 0.1
}

func (a answer) mayBeProbability() bool {
	x, err := strconv.ParseFloat(a.label, 64)
	return err == nil && x >= 0 && x <= 1 && a.scores == nil && a.named == nil
}

func (a answer) isFraction() bool {
	x, err := strconv.ParseFloat(a.label, 64)
	return err == nil && x > 0 && x < 1
}

func every(answers []answer, is func(answer) bool) bool {
	return !slices.ContainsFunc(answers, func(a answer) bool { return !is(a) })
}
