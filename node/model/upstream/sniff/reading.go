package sniff

import (
	"cmp"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
)

// A reading is one way to read the replies, with what it makes of the samples.
type reading struct {
	contract.Shape
	key        string // the name of the field with the prediction
	rank       rank
	isAside    bool // see place
	isStated   bool
	isTwoSided bool   // the key names the first of two classes, so 1 may stand for either
	problem    string // what the owner must state before this reading can vote
	warning    string

	answers []*contract.RawPrediction // for each sample; nil if it lacks the field
	votes   []*ml.Prediction          // for each sample; nil if it is no vote
	err     error                     // of the first sample that is no vote
}

// An evaluator applies readings to the samples, and says what their values are. It does not change.
type evaluator struct {
	Evidence
	documents []contract.Document // one for each sample
}

func newEvaluator(evidence Evidence) *evaluator {
	e := &evaluator{Evidence: evidence}
	for _, s := range evidence.Samples {
		e.documents = append(e.documents, contract.NewDocument(s.Reply, evidence.Card))
	}
	return e
}

// evaluate applies r to the samples, and returns it.
func (e *evaluator) evaluate(r *reading) *reading {
	r.answers = make([]*contract.RawPrediction, len(e.documents))
	r.votes = make([]*ml.Prediction, len(e.documents))
	r.err = nil
	for i, document := range e.documents {
		var p ml.Prediction
		a, err := r.Extract(document)
		if err == nil {
			r.answers[i] = &a
		}
		if err == nil && e.Card.HasTarget() {
			p, err = r.Vote(a, e.Card)
		}
		if err == nil {
			r.votes[i] = &p
		}
		r.err = cmp.Or(r.err, err)
	}
	return r
}

// present returns the values that are not nil.
func present[T any](all []*T) (values []T) {
	for _, x := range all {
		if x != nil {
			values = append(values, *x)
		}
	}
	return values
}

// fits reports whether the field's values are votes. Half of them may fail, since test rows can be unusual.
func (r *reading) fits() bool {
	votes := len(present(r.votes))
	areEnough := r.isStated || 2*votes >= len(present(r.answers))
	return r.problem == "" && votes > 0 && areEnough
}

func (r *reading) isUsable() bool { return r.rank != unnamed && r.fits() }

// labels returns the prediction of each sample that has one, as the server wrote it.
func (r *reading) labels() (labels []string) {
	for _, a := range present(r.answers) {
		labels = append(labels, a.Label)
	}
	return labels
}

// numbers returns the labels as numbers, or nil unless all of them are.
func (r *reading) numbers() (numbers []float64) {
	for _, label := range r.labels() {
		x, err := contract.Plain.Parse(label)
		if err != nil {
			return nil
		}
		numbers = append(numbers, x)
	}
	return numbers
}

func (r *reading) isBool() bool {
	return every(r.labels(), func(label string) bool { return label == "True" || label == "False" })
}

// distinct returns the different labels, sorted.
func (r *reading) distinct() []string {
	return slices.Compact(slices.Sorted(slices.Values(r.labels())))
}

func (r *reading) varies() bool {
	if r.Prediction.IsZero() {
		return r.votesVary()
	}
	return len(r.distinct()) > 1
}

func (r *reading) votesVary() bool { return len(slices.CompactFunc(present(r.votes), isSameVote)) > 1 }

// isSameVote allows for the rounding of a number that is meant for display.
func isSameVote(a, b ml.Prediction) bool {
	return a.Label == b.Label && math.Abs(a.Number-b.Number) <= 0.01*math.Abs(a.Number)
}

func (r *reading) disagreesWith(other *reading) bool {
	for i, p := range r.votes {
		if q := other.votes[i]; p != nil && q != nil && !isSameVote(*p, *q) {
			return true
		}
	}
	return false
}

// isScore reports whether r derives the class from probabilities, and so cannot know the app's own threshold.
func (e *evaluator) isScore(r *reading) bool {
	return e.Card.Number == nil && (r.Scale != 0 || r.Prediction.IsZero())
}

// hasClassNames reports whether all values are words that name a class.
func (e *evaluator) hasClassNames(r *reading) bool {
	return every(present(r.answers), func(a contract.RawPrediction) bool {
		return a.IsText && !contract.IsNumber(a.Label) && contract.OnlyMatch(e.Card.Labels, a.Label, strings.ToLower) >= 0
	})
}

// isEcho reports whether a field repeats a feature.
func (e *evaluator) isEcho(r *reading) bool {
	if e.Card.Find(r.key) >= 0 {
		return true
	}
	if !r.varies() {
		return false
	}
	for j := range e.Samples[0].Row {
		isEqual := true
		for i, a := range r.answers {
			isEqual = isEqual && (a == nil || strings.EqualFold(ml.Parse(a.Label).String(), e.Samples[i].Row[j].String()))
		}
		if isEqual {
			return true
		}
	}
	return false
}

// advised returns settings that select r, in the form to propose. Probabilities get their own flag, since the apps of
// a vote share the flags, and --reply would silence those that return a class. It needs that no field has the class.
func (e *evaluator) advised(s contract.Settings, r *reading) contract.Settings {
	if !r.Prediction.IsZero() || !e.Stated.Prediction.IsZero() || !e.Stated.Probabilities.IsZero() {
		return s
	}
	if !slices.ContainsFunc(e.readings(), e.mayBeDecision) {
		s.Probabilities = s.Prediction
		s.Prediction = ""
	}
	return s
}

// settings returns the flags that select r.
func (e *evaluator) settings(r *reading) contract.Settings {
	s := contract.Settings{Prediction: cmp.Or(r.Prediction.String(), r.Probabilities.String())}
	if !r.isTwoSided {
		return s
	}
	negative, positive := e.Card.Labels[0], e.Card.Labels[1]
	if r.Positive == negative {
		negative, positive = positive, negative
	}
	switch {
	case r.Scale != 0:
		s.Values = "probability=" + positive
	case r.numbers() == nil:
		s.Values = "true=" + positive + ",false=" + negative
	default:
		s.Values = "1=" + positive + ",0=" + negative
	}
	return s
}
