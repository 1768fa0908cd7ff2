package sniff

import (
	"math"
	"slices"

	"caucus/ml"
)

// choose returns the best of the usable readings. The result has no shapes yet, but says what remains in doubt.
func (d *detector) choose(usable, all []*reading) (*reading, Result) {
	best := usable[0]
	for _, r := range usable[1:] {
		if d.outranks(r, best) {
			best = r
		}
	}
	mayDiffer := func(r *reading) bool {
		isDisplaced := r == usable[0] && r != best
		isBesideStatus := r != best && d.mayBeDecision(r) && d.mayBeStatus(best)
		isAlternative := isDisplaced || isBesideStatus
		if isAlternative && !best.varies() && !d.hasClassNames(best) {
			return true // two constant fields may agree only by chance
		}
		return r.disagreesWith(best)
	}
	rivals := filter(all, func(r *reading) bool {
		return r.fits() && mayDiffer(r) && (r == usable[0] || d.isRival(r, best))
	})
	for _, r := range rivals {
		hidesThreshold := d.isScore(r) && !d.isScore(best) && best.varies()
		if !hidesThreshold && d.clearlyBeats(r, best) {
			best = r
		}
	}
	rivals = filter(rivals, func(r *reading) bool { return mayDiffer(r) && !d.clearlyBeats(best, r) })

	return best, d.doubts(best, rivals, all)
}

// doubts returns what the owner is told about a choice, and what could settle it.
func (d *detector) doubts(best *reading, rivals, all []*reading) Result {
	result := Result{NeedsTargets: len(rivals) > 0}
	if len(rivals) == 0 && d.shareInRange(best) == 0 { // only a doubt: the app may predict in another unit
		rivals = filter(all, func(r *reading) bool { return r.varies() && !d.isEcho(r) && d.shareInRange(r) >= 0.5 })
	}
	hasChoice := len(rivals) > 0 || len(filter(all, (*reading).isUsable)) > 1
	isSuspect := best.rank != explicit && !best.varies() && len(all) > 1
	isOutOfRange := d.HasTable && d.hasRange() && d.shareInRange(best) == 0
	result.NeedsSamples = hasChoice || isSuspect || isOutOfRange || d.mayChangeMeaning(best) || best.warning != ""
	if best.warning != "" && !d.beatsChance(best) {
		result.Warnings = []string{best.warning}
		result.NeedsTargets = true
	}
	switch {
	case slices.ContainsFunc(rivals, func(r *reading) bool { return d.forbids(r, best) }):
		result.Reply.Problem = "the server's replies are ambiguous, so it does not vote. Choose " +
			d.listFlags(slices.Insert(rivals, 0, best)...)
	case len(rivals) > 0:
		result.Warnings = append(result.Warnings, "the server's replies are ambiguous. They are read as with "+
			d.listFlags(best)+". Add that to confirm it, or else "+d.listFlags(rivals...))
	case isSuspect && !d.hasClassNames(best) && slices.ContainsFunc(all, d.isUnreadOutput):
		result.Warnings = append(result.Warnings, "the field that is read is the same in all test replies, unlike others. "+
			"Confirm it with "+d.listFlags(best)+", or select another")
	case isOutOfRange && len(d.Samples) > 2: // the first two rows are extremes
		result.Warnings = append(result.Warnings, "every test prediction is outside the range of the table's target, "+
			"as a logarithm or another unit would be. Check --reply, or give your table the server's unit")
	}
	return result
}

// isUnreadOutput reports whether a field may be the model's output, although its values are no votes.
func (d *detector) isUnreadOutput(r *reading) bool {
	return !r.fits() && r.varies() && !isMetadataKey(r.key) && !d.isEcho(r)
}

// outranks reports whether the replies speak for r, although the names speak for best.
func (d *detector) outranks(r, best *reading) bool {
	switch {
	case r.isAside && !best.isAside:
		return false
	case d.mayBeStatus(best) && best.IsIndex: // its only value is not even a class
		return r.varies()
	case r.rank > likely:
		return false
	case best.rank == vague && d.hasClassNames(r) && !d.hasClassNames(best):
		return true
	case r.varies() && !r.disagreesWith(best) && len(present(r.votes)) > len(present(best.votes)):
		return !d.isScore(r)
	case isPowerOf(r, best):
		return ml.ColumnKey(r.key) == ml.ColumnKey(d.Card.Target)
	case !d.mayBeStatus(best):
		return false
	case d.isScore(r): // best may also be a rare class
		return r.rank == explicit && r.disagreesWith(best)
	}
	return r.varies() || r.rank != vague || best.isBool()
}

// mayBeStatus reports whether a field with a vague name has one value in all samples, such as a status would have.
func (d *detector) mayBeStatus(r *reading) bool {
	if r.rank != vague || r.varies() || d.hasClassNames(r) {
		return false
	}
	return !d.Card.HasTarget() || slices.Contains(statusValues, r.labels()[0])
}

// isRival reports whether r, which gives other votes than best, could as well be the prediction.
func (d *detector) isRival(r, best *reading) bool {
	switch {
	case r.Prediction.String() == best.Prediction.String():
		return r.isTwoSided
	case d.isEcho(r):
		return false
	case isPowerOf(r, best), d.namesIndexes(r, best):
		return true
	case r.rank == unnamed || r.isAside && !best.isAside:
		mayBeOutput := !isMetadataKey(r.key) || best.rank == onlyField && d.isScore(r)
		return mayBeOutput && best.rank != explicit && !best.varies() && r.varies()
	case d.isScore(r) && !d.isScore(best):
		return best.rank != explicit && !best.varies()
	}
	return r.varies() || !best.varies()
}

// forbids reports whether a rival makes best so doubtful that the app should not vote.
func (d *detector) forbids(rival, best *reading) bool {
	if isPowerOf(rival, best) {
		return isLogarithm(best.key, d.Card.Target)
	}
	key := ml.ColumnKey(rival.key)
	isClassKey := key == ml.ColumnKey(d.Card.Target) || slices.Contains(classNameKeys, key)
	return isClassKey && d.namesIndexes(rival, best)
}

// namesIndexes reports whether r has a class name for each class index of best.
func (d *detector) namesIndexes(r, best *reading) bool {
	isStatus := !r.varies() && every(r.labels(), isMetadataKey) // such as "success"
	isClass := func(label string) bool { return slices.Contains(d.Card.Labels, label) }
	if isStatus || !d.hasClassNames(r) || d.isScore(best) || d.hasClassNames(best) || every(best.labels(), isClass) {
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
