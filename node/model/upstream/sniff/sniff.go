// Package sniff detects where an app's replies have the prediction, and what its values mean. It sends no requests.
//
// It sees all test replies at once. Names propose the fields (keys.go, propose.go). One that stays constant while
// another varies is suspect, and labelled rows only veto a clear loser (choose.go). What remains in doubt is reported,
// with the flag that settles it. So a wrong guess is fixed by that flag, and never by another key word.
package sniff

import (
	"errors"
	"slices"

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

// Detect returns how to read the replies. An error means that none of them is a vote, and may quote one. The result
// then has only what was stated.
func Detect(e Evidence) (Result, error) {
	c := chooser{newEvaluator(e)}
	all := c.readings()
	usable := filter(all, (*reading).isUsable)
	if len(usable) == 0 {
		return c.withoutReading(all)
	}
	best, result := c.choose(usable, all)
	if warning := c.settleProbabilities(best); warning != "" {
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

// Revise returns the result after a reply to a real row was no vote. The reply may add a shape or a warning. It never
// makes another reply a different vote. A percentage ends all votes, unless the samples have already given both classes:
// then it is more likely an outlier, which any client could provoke.
func Revise(e Evidence, known Result, reply wire.Reply) Result {
	known.Reply = extend(e, known.Reply, reply)
	shape, _, err := known.Reply.Find(contract.NewDocument(reply, e.Card))
	if err != nil || shape.Prediction.IsZero() {
		return known
	}
	isConfirmed := newEvaluator(e).evaluate(&reading{Shape: shape}).votesVary()
	e.Samples = []Sample{{Reply: reply}}
	alone := newEvaluator(e)
	r := alone.interpret(alone.newReading(place{}, contract.Shape{Prediction: shape.Prediction}))[0]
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
	alone := chooser{newEvaluator(Evidence{Samples: []Sample{{Reply: reply}}, Card: e.Card, Stated: e.Stated})}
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
	tested := newEvaluator(e)
	if tested.evaluate(best).disagreesWith(tested.evaluate(&reading{Shape: first})) {
		return known
	}
	known.Shapes = append(slices.Clip(known.Shapes), best.Shape)
	return known
}

// LabelIn returns the prediction in a decoded JSON value, or "" if it has none.
func LabelIn(value any) string {
	for _, r := range newEvaluator(Evidence{Samples: []Sample{{Reply: wire.Reply{Value: value}}}}).readings() {
		if r.isUsable() {
			return r.answers[0].Label
		}
	}
	return ""
}

func filter[T any](all []T, keep func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(x T) bool { return !keep(x) })
}

func every[T any](all []T, is func(T) bool) bool {
	return !slices.ContainsFunc(all, func(x T) bool { return !is(x) })
}
