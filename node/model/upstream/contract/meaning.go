package contract

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// A Meaning says what the selected values stand for. With the zero value, a prediction is a plain number, or the name
// or index of a class. For two classes, a Boolean or a fraction is about the second.
type Meaning struct {
	Values   ValueMap // if set, only these values are classes
	Scale    float64  // 1 or 100 if the prediction is a probability or a percentage
	Positive string   // of two classes, the one that a probability, true and 1 stand for; "" means the second
	IsIndex  bool     // the prediction 1 is a class index, even if a class is named 1
	Order    []string // the classes in the order of indexes and probabilities; nil means the card's order
	Decimal  Decimal
	Single   Single
}

// Single says what it means if Shape.Probabilities selects a single number.
type Single struct {
	Scale float64 // 1 or 100; with 0, such a number is ignored
	Class string  // whose probability it is; "" means the predicted class
}

// Vote converts an answer to a class or a number, whichever the card predicts. Its error may quote the answer.
func (m Meaning) Vote(a RawPrediction, card ml.Card) (p ml.Prediction, err error) {
	switch {
	case card.Number != nil:
		p.Number, err = m.number(a)
	case len(card.Labels) == 0:
		err = ErrNoClasses
	case m.Scale != 0 && a.Label != "":
		p, err = m.fromProbability(a.Label, m.Scale, card.Labels)
	default:
		p, err = m.class(a, card.Labels)
	}
	p.Trained = a.Trained
	return p, err
}

// ErrNoClasses means that a card says neither which classes the model predicts, nor that it predicts a number.
var ErrNoClasses = errors.New("its classes are unknown: join a team that has them, or use --label-names")

var errUnmapped = errors.New("which --reply-values does not map")

// An unmappedClassError is a prediction that is spelt like a class, but that Meaning.Values lacks. A class is no secret.
type unmappedClassError string

func (class unmappedClassError) Error() string {
	return fmt.Sprintf("the server returned %s, %v. It must list every value, even as %[1]s=%[1]s", string(class), errUnmapped)
}

func (m Meaning) number(a RawPrediction) (float64, error) {
	if a.Label == "" && a.Named != nil {
		return 0, fmt.Errorf("the server returned numbers for %.100s", namesOf(a))
	}
	if !a.IsText {
		m.Decimal = Plain
	}
	x, err := m.Decimal.Parse(a.Label)
	if errors.Is(err, errNoNumber) {
		return 0, fmt.Errorf("the server returned %.100q, but the target is a number", a.Label)
	}
	return x, err
}

func namesOf(a RawPrediction) string { return strings.Join(slices.Sorted(maps.Keys(a.Named)), ", ") }

// positive returns the index of m.Positive among two classes, or -1.
func (m Meaning) positive(classes []string) int {
	if m.Positive == "" {
		return 1
	}
	return ml.MatchLabel(classes, m.Positive)
}

func (m Meaning) fromProbability(text string, scale float64, classes []string) (ml.Prediction, error) {
	x, ok := probability(text)
	positive := m.positive(classes)
	switch {
	case len(classes) != 2 || positive < 0:
		return ml.Prediction{}, fmt.Errorf("one probability cannot decide among %.200s", strings.Join(classes, ", "))
	case !ok || x < 0 || x > scale:
		return ml.Prediction{}, fmt.Errorf("the server returned %.100s, which is not between 0 and %v", text, scale)
	}
	probabilities := spread(x/scale, positive, 2)
	return ml.Prediction{Label: floats.MaxIdx(probabilities), Probabilities: probabilities}, nil
}

// spread returns n probabilities: x for one class, and equal parts of the rest for the others.
func spread(x float64, class, n int) []float64 {
	probabilities := slices.Repeat([]float64{(1 - x) / float64(n-1)}, n)
	probabilities[class] = x
	return probabilities
}

func (m Meaning) class(a RawPrediction, classes []string) (ml.Prediction, error) {
	p := ml.Prediction{Label: m.classOf(a.Label, classes)}
	if p.Label < 0 && m.Values == nil && len(classes) == 2 && a.IsFraction() {
		return m.fromProbability(a.Label, 1, classes)
	}
	if scores := m.scores(a, p.Label, classes); scores != nil {
		p.Probabilities = Normalize(scores)
		if a.Label == "" {
			p.Label = floats.MaxIdx(scores)
		}
	}
	if p.Label >= 0 {
		return p, nil
	}
	names := strings.Join(classes, ", ")
	label := fmt.Sprintf("%.100s", a.Label)
	if strings.ContainsAny(label, " :") { // it may be an error message; see wire.Secrets.RedactMessage
		label = fmt.Sprintf("%q", label)
	}
	switch {
	case m.Values != nil && slices.Contains(classes, a.Label):
		return p, unmappedClassError(a.Label)
	case a.Label != "" && m.Values != nil:
		return p, fmt.Errorf("the server returned %s, %w to any of %.200s", label, errUnmapped, names)
	case a.Label != "":
		return p, fmt.Errorf("the server returned %s, but the classes are %.200s", label, names)
	case a.Named != nil:
		return p, fmt.Errorf("the server returned numbers for %.100s, but the classes are %.200s", namesOf(a), names)
	}
	return p, fmt.Errorf("the server returned %d probabilities, but there are %d classes", len(a.Scores), len(classes))
}

// IsFraction reports whether the prediction is a number strictly between 0 and 1.
func (a RawPrediction) IsFraction() bool {
	x, err := strconv.ParseFloat(a.Label, 64)
	return err == nil && x > 0 && x < 1
}

// classOf returns the index of the class that a prediction stands for, or -1.
func (m Meaning) classOf(text string, classes []string) int {
	if m.Values != nil {
		return m.Values.index(text, classes)
	}
	if i := slices.Index(classes, text); i >= 0 && !m.IsIndex {
		return i
	}
	text = strings.TrimSuffix(text, ".0")
	if i, err := strconv.Atoi(text); err == nil && m.IsIndex {
		return m.classAt(i, classes)
	}
	if i := slices.Index([]string{"0", "1", "False", "True"}, text); i >= 0 && m.positive(classes) == 0 {
		return 1 - i%2
	}
	if IsNumber(text) && !isInteger(text) { // without its punctuation, 0.1 could match a class 01
		return OnlyMatch(classes, text, numberKey)
	}
	return matchLabel(classes, text)
}

// classAt returns the card's index for one of the server's class indexes, or -1.
func (m Meaning) classAt(i int, classes []string) int {
	switch {
	case i < 0 || i >= len(classes):
		return -1
	case len(m.Order) == len(classes):
		return ml.MatchLabel(classes, m.Order[i])
	}
	return i
}

// scores returns the answer's probabilities in the order of the classes, or nil if they do not match these.
func (m Meaning) scores(a RawPrediction, predicted int, classes []string) []float64 {
	if len(a.Scores) == 1 && len(classes) > 1 {
		return m.Single.probabilities(a.Scores[0], predicted, classes)
	}
	if a.Named == nil && len(a.Scores) != len(classes) {
		return nil
	}
	scores := make([]float64, len(classes))
	for position, x := range a.Scores {
		i := m.classAt(position, classes)
		if i < 0 {
			return nil
		}
		scores[i] += x
	}
	for name, x := range a.Named {
		i := m.Values.index(name, classes)
		if i < 0 {
			i = LabelIndex(classes, name)
		}
		if i < 0 {
			return nil
		}
		scores[i] += x
	}
	return scores
}

func (s Single) probabilities(x float64, class int, classes []string) []float64 {
	if s.Scale == 0 || x < 0 || x > s.Scale {
		return nil
	}
	x /= s.Scale
	if s.Class != "" {
		class = ml.MatchLabel(classes, s.Class)
	} else if len(classes) == 2 && x < 0.5 {
		return nil // it is no confidence after all
	}
	if class < 0 {
		return nil
	}
	return spread(x, class, len(classes))
}
