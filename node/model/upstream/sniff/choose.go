package sniff

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
)

// A chooser picks the reading that a node follows, and words the doubts about it.
type chooser struct{ *evaluator }

// choose returns the best of the usable readings. The result has no shapes yet, but says what remains in doubt.
func (c chooser) choose(usable, all []*reading) (*reading, Result) {
	best := usable[0]
	for _, r := range usable[1:] {
		if c.outranks(r, best) {
			best = r
		}
	}
	mayDiffer := func(r *reading) bool {
		isDisplaced := r == usable[0] && r != best
		isBesideStatus := r != best && c.mayBeDecision(r) && c.mayBeStatus(best)
		isAlternative := isDisplaced || isBesideStatus
		if isAlternative && !best.varies() && !c.hasClassNames(best) {
			return true // two constant fields may agree only by chance
		}
		return r.disagreesWith(best)
	}
	rivals := filter(all, func(r *reading) bool {
		return r.fits() && mayDiffer(r) && (r == usable[0] || c.isRival(r, best))
	})
	for _, r := range rivals {
		hidesThreshold := c.isScore(r) && !c.isScore(best) && best.varies()
		if !hidesThreshold && c.clearlyBeats(r, best) {
			best = r
		}
	}
	rivals = filter(rivals, func(r *reading) bool { return mayDiffer(r) && !c.clearlyBeats(best, r) })

	return best, c.doubts(best, rivals, all)
}

// doubts returns what the owner is told about a choice, and what could settle it.
func (c chooser) doubts(best *reading, rivals, all []*reading) Result {
	result := Result{NeedsTargets: len(rivals) > 0}
	if len(rivals) == 0 && c.shareInRange(best) == 0 { // only a doubt: the app may predict in another unit
		rivals = filter(all, func(r *reading) bool { return r.varies() && !c.isEcho(r) && c.shareInRange(r) >= 0.5 })
	}
	hasChoice := len(rivals) > 0 || len(filter(all, (*reading).isUsable)) > 1
	isSuspect := best.rank != explicit && !best.varies() && len(all) > 1
	isOutOfRange := c.HasTable && c.hasRange() && c.shareInRange(best) == 0
	result.NeedsSamples = hasChoice || isSuspect || isOutOfRange || c.mayChangeMeaning(best) || best.warning != ""
	if best.warning != "" && !c.beatsChance(best) {
		result.Warnings = []string{best.warning}
		result.NeedsTargets = true
	}
	switch {
	case slices.ContainsFunc(rivals, func(r *reading) bool { return c.forbids(r, best) }):
		result.Reply.Problem = "the server's replies are ambiguous, so it does not vote. Choose " +
			c.listFlags(slices.Insert(rivals, 0, best)...)
	case len(rivals) > 0:
		result.Warnings = append(result.Warnings, "the server's replies are ambiguous. They are read as with "+
			c.listFlags(best)+". Add that to confirm it, or else "+c.listFlags(rivals...))
	case isSuspect && !c.hasClassNames(best) && slices.ContainsFunc(all, c.isUnreadOutput):
		result.Warnings = append(result.Warnings, "the field that is read is the same in all test replies, unlike others. "+
			"Confirm it with "+c.listFlags(best)+", or select another")
	case isOutOfRange && len(c.Samples) > 2: // the first two rows are extremes
		result.Warnings = append(result.Warnings, "every test prediction is outside the range of the table's target, "+
			"as a logarithm or another unit would be. Check --reply, or give your table the server's unit")
	}
	return result
}

// isUnreadOutput reports whether a field may be the model's output, although its values are no votes.
func (c chooser) isUnreadOutput(r *reading) bool {
	return !r.fits() && r.varies() && !isMetadataKey(r.key) && !c.isEcho(r)
}

// outranks reports whether the replies speak for r, although the names speak for best.
func (c chooser) outranks(r, best *reading) bool {
	switch {
	case r.isAside && !best.isAside:
		return false
	case c.mayBeStatus(best) && best.IsIndex: // its only value is not even a class
		return r.varies()
	case r.rank > likely:
		return false
	case best.rank == vague && c.hasClassNames(r) && !c.hasClassNames(best):
		return true
	case r.varies() && !r.disagreesWith(best) && len(present(r.votes)) > len(present(best.votes)):
		return !c.isScore(r)
	case isPowerOf(r, best):
		return ml.ColumnKey(r.key) == ml.ColumnKey(c.Card.Target)
	case !c.mayBeStatus(best):
		return false
	case c.isScore(r): // best may also be a rare class
		return r.rank == explicit && r.disagreesWith(best)
	}
	return r.varies() || r.rank != vague || best.isBool()
}

// mayBeStatus reports whether a field with a vague name has one value in all samples, such as a status would have.
func (c chooser) mayBeStatus(r *reading) bool {
	if r.rank != vague || r.varies() || c.hasClassNames(r) {
		return false
	}
	return !c.Card.HasTarget() || slices.Contains(statusValues, r.labels()[0])
}

// isRival reports whether r, which gives other votes than best, could as well be the prediction.
func (c chooser) isRival(r, best *reading) bool {
	switch {
	case r.Prediction.String() == best.Prediction.String():
		return r.isTwoSided
	case c.isEcho(r):
		return false
	case isPowerOf(r, best), c.namesIndexes(r, best):
		return true
	case r.rank == unnamed || r.isAside && !best.isAside:
		mayBeOutput := !isMetadataKey(r.key) || best.rank == onlyField && c.isScore(r)
		return mayBeOutput && best.rank != explicit && !best.varies() && r.varies()
	case c.isScore(r) && !c.isScore(best):
		return best.rank != explicit && !best.varies()
	}
	return r.varies() || !best.varies()
}

// forbids reports whether a rival makes best so doubtful that the app should not vote.
func (c chooser) forbids(rival, best *reading) bool {
	if isPowerOf(rival, best) {
		return isLogarithm(best.key, c.Card.Target)
	}
	key := ml.ColumnKey(rival.key)
	isClassKey := key == ml.ColumnKey(c.Card.Target) || slices.Contains(classNameKeys, key)
	return isClassKey && c.namesIndexes(rival, best)
}

// namesIndexes reports whether r has a class name for each class index of best.
func (c chooser) namesIndexes(r, best *reading) bool {
	isStatus := !r.varies() && every(r.labels(), isMetadataKey) // such as "success"
	isClass := func(label string) bool { return slices.Contains(c.Card.Labels, label) }
	if isStatus || !c.hasClassNames(r) || c.isScore(best) || c.hasClassNames(best) || every(best.labels(), isClass) {
		return false
	}
	pairs := map[[2]string]bool{}
	for i, a := range r.answers {
		if b := best.answers[i]; a != nil && b != nil {
			pairs[[2]string{a.Label, b.Label}] = true
		}
	}
	return len(pairs) == len(r.distinct()) && len(pairs) == len(best.distinct())
}

// isPowerOf reports whether the numbers of logarithm are the logarithms of those of r.
func isPowerOf(r, logarithm *reading) bool {
	powers, exponents := r.numbers(), logarithm.numbers()
	if powers == nil || every(exponents, isWhole) {
		return false
	}
	return slices.EqualFunc(powers, exponents, func(y, x float64) bool {
		isNear := func(power float64) bool { return math.Abs(power-y) <= 0.02*y }
		return isNear(math.Exp(x)) || isNear(math.Expm1(x)) || isNear(math.Pow(10, x))
	})
}

// withoutReading returns the result if no reading is usable, with an error that says what the owner can do.
func (c chooser) withoutReading(all []*reading) (result Result, err error) {
	named := filter(all, func(r *reading) bool { return r.rank != unnamed })
	if i := slices.IndexFunc(named, func(r *reading) bool { return r.problem != "" }); i >= 0 {
		reply := contract.Reply{Shapes: []contract.Shape{named[i].Shape}, Problem: named[i].problem}
		return Result{Reply: reply, NeedsSamples: true}, nil
	}
	if !c.Stated.Prediction.IsZero() {
		result.Reply.Shapes = []contract.Shape{all[0].Shape}
	}
	if len(c.Samples) == 0 {
		return result, contract.ErrNoMatch
	}
	first := c.Samples[0].Reply
	switch {
	case len(named) > 0:
		err = named[0].err
	case first.IsPage():
		return result, fmt.Errorf(`%w: it returns a web page, which needs --reply (see "caucus probe")`, contract.ErrNoMatch)
	default:
		_, err = result.Reply.Read(first, c.Card)
	}
	fields := filter(all, func(r *reading) bool { return r.fits() && !c.isEcho(r) && (r.varies() || !isMetadataKey(r.key)) })
	distributions := filter(all, func(r *reading) bool { return scoredClasses(r) != nil })
	switch {
	case !c.Stated.Prediction.IsZero() && errors.Is(err, contract.ErrNoMatch):
		err = fmt.Errorf("%w that --reply matches", contract.ErrNoMatch)
	case len(named) > 0 && c.unknownClasses(named[0]) != nil:
		values := strings.Join(c.unknownClasses(named[0]), "=CLASS,") + "=CLASS"
		err = fmt.Errorf("%w. Map them with %.200s", err, contract.Settings{Values: values}.Flags())
	case len(fields) > 0:
		err = fmt.Errorf("%v. Select its prediction with %s", err, c.listFlags(fields...))
	case len(distributions) > 0 && c.Card.Number == nil && c.Stated.Probabilities.IsZero():
		err = fmt.Errorf("%v. %s", err, c.distributionAdvice(distributions[0]))
	case len(named) > 0 && c.Card.Number == nil && c.Stated.Values == nil:
		err = fmt.Errorf("%w. If that is a prediction, map it to a class with --reply-values. For regression, add --as number", err)
	}
	return result, err
}

// listFlags returns the flags that select each of the first few readings.
func (c chooser) listFlags(readings ...*reading) string {
	const maxListed = 4
	var list []string
	for _, r := range readings[:min(len(readings), maxListed)] {
		list = append(list, c.advised(c.settings(r), r).Flags())
	}
	return strings.Join(list, ", or ")
}
