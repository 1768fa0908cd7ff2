// Package sniff detects where an app's replies have the prediction, and what its values mean. It sends no requests.
//
// It sees all test replies at once. Names propose the fields (keys.go, propose.go). One that stays constant while
// another varies is suspect, and labelled rows only veto a clear loser (choose.go). What remains in doubt is reported,
// with the flag that settles it. So a wrong guess is fixed by that flag, and never by another key word.
package sniff

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// A Sample is the reply to a test row.
type Sample struct {
	Row    ml.Row
	Reply  wire.Reply
	Target *ml.Prediction // the true target of a training row, or nil
}

// Evidence is all that detection has to go by.
type Evidence struct {
	Samples  []Sample // the first one decides which fields are considered
	Card     ml.Card  // may lack the classes, until a teammate provides them
	Stated   contract.Shape
	HasTable bool // the card comes from the app's own training table
}

// A Result is the detected way to read replies. Its texts name only fields and classes.
type Result struct {
	Reply    contract.Reply
	Warnings []string

	NeedsSamples bool // more replies could change the vote
	NeedsTargets bool // labelled rows could settle a doubt
}

const maxValues = 300 // that one detection visits in a reply

// A detector holds the state of one detection.
type detector struct {
	Evidence
	documents []contract.Document
	budget    int // how many more values may be visited
}

func newDetector(e Evidence) *detector {
	d := &detector{Evidence: e, budget: maxValues}
	for _, s := range e.Samples {
		d.documents = append(d.documents, contract.NewDocument(s.Reply, e.Card))
	}
	return d
}

// Detect returns how to read the replies. An error means that none of them is a vote, and may quote one. The result
// then has only what was stated.
func Detect(e Evidence) (Result, error) {
	d := newDetector(e)
	all := d.readings()
	usable := filter(all, (*reading).isUsable)
	if len(usable) == 0 {
		return d.withoutReading(all)
	}
	best, result := d.choose(usable, all)
	if warning := d.settleProbabilities(best); warning != "" {
		result.Warnings = append(result.Warnings, warning)
	}
	result.Reply.Shapes = []contract.Shape{best.Shape}
	for i, s := range e.Samples {
		if best.answers[i] == nil {
			result.Reply = extend(e, result.Reply, s.Reply)
		}
	}
	return result, nil
}

func (d *detector) withoutReading(all []*reading) (result Result, err error) {
	named := filter(all, func(r *reading) bool { return r.rank != unnamed })
	if i := slices.IndexFunc(named, func(r *reading) bool { return r.problem != "" }); i >= 0 {
		reply := contract.Reply{Shapes: []contract.Shape{named[i].Shape}, Problem: named[i].problem}
		return Result{Reply: reply, NeedsSamples: true}, nil
	}
	if !d.Stated.Prediction.IsZero() {
		result.Reply.Shapes = []contract.Shape{all[0].Shape}
	}
	if len(d.Samples) == 0 {
		return result, contract.ErrNoMatch
	}
	first := d.Samples[0].Reply
	switch {
	case len(named) > 0:
		err = named[0].err
	case first.IsPage():
		return result, fmt.Errorf(`%w: it returns a web page, which needs --reply (see "caucus probe")`, contract.ErrNoMatch)
	default:
		_, err = result.Reply.Read(first, d.Card)
	}
	fields := filter(all, func(r *reading) bool { return r.fits() && !d.isEcho(r) && (r.varies() || !isMetadataKey(r.key)) })
	distributions := filter(all, func(r *reading) bool { return scoredClasses(r) != nil })
	switch {
	case !d.Stated.Prediction.IsZero() && errors.Is(err, contract.ErrNoMatch):
		err = fmt.Errorf("%w that --reply matches", contract.ErrNoMatch)
	case len(named) > 0 && d.unknownClasses(named[0]) != nil:
		values := strings.Join(d.unknownClasses(named[0]), "=CLASS,") + "=CLASS"
		err = fmt.Errorf("%w. Map them with %.200s", err, contract.Settings{Values: values}.Flags())
	case len(fields) > 0:
		err = fmt.Errorf("%v. Select its prediction with %s", err, d.listFlags(fields...))
	case len(distributions) > 0 && d.Card.Number == nil && d.Stated.Probabilities.IsZero():
		err = fmt.Errorf("%v. %s", err, d.distributionAdvice(distributions[0]))
	case len(named) > 0 && d.Card.Number == nil && d.Stated.Values == nil:
		err = fmt.Errorf("%w. If that is a prediction, map it to a class with --reply-values. For regression, add --as number", err)
	}
	return result, err
}

// Revise returns the result after a reply to a real row was no vote. The reply may add a shape or a warning. It never
// makes another reply a different vote. A percentage ends all votes, unless the samples have already given both classes:
// then it is more likely an outlier, which any client could provoke.
func Revise(e Evidence, known Result, reply wire.Reply) Result {
	known.Reply = extend(e, known.Reply, reply)
	shape, _, err := known.Reply.Find(contract.NewDocument(reply, e.Card))
	if err != nil || shape.Prediction.IsZero() {
		return known
	}
	isConfirmed := newDetector(e).evaluate(&reading{Shape: shape}).votesVary()
	e.Samples = []Sample{{Reply: reply}}
	d := newDetector(e)
	r := d.interpret(d.newReading(place{}, contract.Shape{Prediction: shape.Prediction}))[0]
	isDigit := every(r.numbers(), isWhole) && within(r.numbers(), 0, 9)
	mayBeClass := shape.Scale == 0 && isDigit // the index of a class that the card lacks
	switch {
	case r.problem == seemsPercent && !mayBeClass && !isConfirmed:
		known.Reply.Problem = r.problem
	case r.problem != "" && !slices.Contains(known.Warnings, r.problem):
		known.Warnings = append(slices.Clip(known.Warnings), r.problem)
	}
	return known
}

// extend returns known with one more shape, for a reply that has none of its shapes. It adds none that is in doubt,
// or that the samples contradict, and none if the owner has stated where the prediction is.
func extend(e Evidence, known contract.Reply, reply wire.Reply) contract.Reply {
	const maxShapes = 8
	_, _, err := known.Find(contract.NewDocument(reply, e.Card))
	if !errors.Is(err, contract.ErrNoMatch) || !e.Stated.Prediction.IsZero() || len(known.Shapes) == maxShapes {
		return known
	}
	alone := newDetector(Evidence{Samples: []Sample{{Reply: reply}}, Card: e.Card, Stated: e.Stated})
	all := alone.readings()
	usable := filter(all, (*reading).isUsable)
	if len(usable) == 0 {
		return known
	}
	best, result := alone.choose(usable, all)
	isClassScore := best.Scale != 0 && contract.OnlyMatch(e.Card.Labels, best.key, ml.ColumnKey) >= 0 // {"dog":0.9}
	isNamed := best.rank == explicit || best.rank == likely || alone.hasClassNames(best)
	if !isClassScore && (result.NeedsTargets || !isNamed) {
		return known
	}
	first := known.Shapes[0]
	best.IsIndex = first.IsIndex
	best.Order = first.Order
	if first.Probabilities.IsZero() && !best.Prediction.IsZero() { // one reply cannot verify their order
		best.Probabilities = contract.Selector{}
	}
	if d := newDetector(e); d.evaluate(best).disagreesWith(d.evaluate(&reading{Shape: first})) {
		return known
	}
	known.Shapes = append(slices.Clip(known.Shapes), best.Shape)
	return known
}

// LabelIn returns the prediction in a decoded JSON value, or "" if it has none.
func LabelIn(value any) string {
	for _, r := range newDetector(Evidence{Samples: []Sample{{Reply: wire.Reply{Value: value}}}}).readings() {
		if r.isUsable() {
			return r.answers[0].Label
		}
	}
	return ""
}

// listFlags returns the flags that select each of the first few readings.
func (d *detector) listFlags(readings ...*reading) string {
	const maxListed = 4
	var list []string
	for _, r := range readings[:min(len(readings), maxListed)] {
		list = append(list, d.advised(d.settings(r), r).Flags())
	}
	return strings.Join(list, ", or ")
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func every[T any](all []T, is func(T) bool) bool {
	return !slices.ContainsFunc(all, func(x T) bool { return !is(x) })
}
