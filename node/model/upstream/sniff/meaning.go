package sniff

import (
	"errors"
	"math"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
)

const (
	countsFromOne = "the server seems to count its classes from 1. " +
		"Count them from 0, or map them with --reply-values 1=CLASS,2=CLASS"
	seemsPercent = "the server returns numbers up to 100, and no classes. " +
		"If they are probabilities in percent, add --reply-values percent. Otherwise add --reply-values probability"
	seemsClasses = "the test replies are 0 and 1, which are read as 0% and 1%. " +
		"If they are classes, remove --reply-values, or select the percentage with --reply"
)

// interpret sets what the values of a field mean, unless that was stated. It returns two readings if 1 may stand for
// either class.
func (e *evaluator) interpret(r *reading) []*reading {
	classes := e.Card.Labels
	isClass := func(label string) bool {
		return slices.Contains(classes, strings.TrimSuffix(label, ".0")) || slices.Contains(classes, label)
	}
	if r.Scale == 100 && r.varies() && within(r.numbers(), 0, 1) && every(r.numbers(), isWhole) {
		r.warning = seemsClasses
	}
	isStated := r.Values != nil || r.Scale != 0
	if isStated || len(classes) == 0 || every(r.labels(), isClass) {
		return []*reading{r}
	}
	numbers := r.numbers()
	switch {
	case len(classes) == 2 && within(numbers, 0, 1) && !every(numbers, isWhole):
		r.Scale = 1
	case mayCountFromOne(numbers, classes) && slices.Max(numbers) == float64(len(classes)):
		r.problem = countsFromOne
	case mayBeIndexes(numbers, classes):
		r.IsIndex = true
	case len(classes) == 2 && within(numbers, 0, 100) && slices.ContainsFunc(numbers, isOnlyPercent):
		r.problem = seemsPercent
	}
	return e.withBothSides(e.evaluate(r))
}

func isWhole(x float64) bool { return x == math.Trunc(x) }

// isOnlyPercent reports whether x is neither a probability, nor the index of a third class that the table lacks.
func isOnlyPercent(x float64) bool { return x > 2 }

func within(numbers []float64, low, high float64) bool {
	return len(numbers) > 0 && slices.Min(numbers) >= low && slices.Max(numbers) <= high
}

// mayCountFromOne reports whether the numbers are class indexes, none of which is 0.
func mayCountFromOne(numbers []float64, classes []string) bool {
	areWords := len(classes) > 1 && !slices.ContainsFunc(classes, contract.IsNumber)
	return areWords && every(numbers, isWhole) && within(numbers, 1, float64(len(classes)))
}

// mayBeIndexes reports whether the classes are numbers other than their indexes, and the numbers could be such indexes.
func mayBeIndexes(numbers []float64, classes []string) bool {
	if !every(numbers, isWhole) || !within(numbers, 0, float64(len(classes)-1)) {
		return false
	}
	for i := range classes {
		if contract.LabelIndex(classes, strconv.Itoa(i)) < 0 {
			return true
		}
	}
	return false
}

// mayChangeMeaning reports whether more samples could make interpret or startsWithLabel decide otherwise.
func (c chooser) mayChangeMeaning(r *reading) bool {
	classes, numbers := c.Card.Labels, r.numbers()
	mayBePair := every(present(r.answers), func(a contract.RawPrediction) bool {
		return a.Label == "" && len(a.Scores) == 2 && isWhole(a.Scores[0])
	})
	mayBePercent := r.Scale == 1 && c.Stated.Scale == 0
	hasNameClash := len(classes) == 2 && (classes[0] == "1" || classes[1] == "0")
	return mayBePair || mayBePercent || hasNameClash || mayBeIndexes(numbers, classes) || mayCountFromOne(numbers, classes)
}

// withBothSides handles a key that names the first of two classes. In {"is_fraud":1}, 1 may be a flag for that class,
// or the index of the second. The more likely reading comes first.
func (e *evaluator) withBothSides(index *reading) []*reading {
	classes, key := e.Card.Labels, ml.ColumnKey(index.key)
	isBool := index.isBool()
	isBinary := isBool || within(index.numbers(), 0, 1)
	if len(classes) != 2 || !isBinary || key == "" || slices.Contains(labelKeys, key) || classIn(index.key, classes) != 0 {
		return []*reading{index}
	}
	index.isTwoSided = true
	flag := *index
	flag.Positive = classes[0]
	e.evaluate(&flag)
	// An app that was trained on this table may return its encoded target under the target's name.
	isEncodedTarget := e.HasTable && key == ml.ColumnKey(e.Card.Target)
	isFlag := isQuestion(key, classes[0]) && !isEncodedTarget
	if isBool || index.Scale != 0 || isFlag {
		return []*reading{&flag, index}
	}
	return []*reading{index, &flag}
}

// settleDecimal chooses the decimal mark with which more samples are numbers, unless it was stated.
func (e *evaluator) settleDecimal(r *reading) {
	if e.Card.Number == nil || r.Decimal != contract.Plain {
		return
	}
	count := func(mark contract.Decimal) int {
		r.Decimal = mark
		return len(present(e.evaluate(r).votes))
	}
	switch point, comma := count(contract.Point), count(contract.Comma); {
	case point > comma:
		r.Decimal = contract.Point
	case point == comma:
		r.Decimal = contract.Undecided
	}
	if errors.Is(e.evaluate(r).err, contract.ErrAmbiguous) {
		r.problem = contract.ErrAmbiguous.Error()
	}
}
