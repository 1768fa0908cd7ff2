package sniff

import (
	"math"
	"slices"

	"caucus/ml"
)

// This file compares readings with the targets of training rows.

// clearlyBeats reports whether the table rules out loser in favour of winner. A reading that is merely worse stays: on
// its training rows, an app's weak model or its deliberate threshold would often lose.
func (e *evaluator) clearlyBeats(winner, loser *reading) bool {
	if e.shareInRange(loser) == 0 && e.shareInRange(winner) >= 0.5 {
		return true
	}
	return e.winsSignTest(winner.votes, loser.votes) && !e.beatsChance(loser)
}

func (e *evaluator) hasRange() bool {
	return e.Card.Number != nil && e.Card.Number.Min < e.Card.Number.Max
}

// shareInRange returns the share of votes within the range of a numeric target, or 0 if that is unknown.
func (e *evaluator) shareInRange(r *reading) float64 {
	target, votes := e.Card.Number, present(r.votes)
	if !e.hasRange() || votes == nil {
		return 0
	}
	inside := filter(votes, func(p ml.Prediction) bool { return p.Number >= target.Min && p.Number <= target.Max })
	return float64(len(inside)) / float64(len(votes))
}

// winsSignTest reports whether a is closer to the targets more often than b, by three standard errors.
func (e *evaluator) winsSignTest(a, b []*ml.Prediction) bool {
	wins, losses := 0.0, 0.0
	for i, s := range e.Samples {
		if s.Target == nil || a[i] == nil || b[i] == nil {
			continue
		}
		if gain := Loss(*b[i], s.Target) - Loss(*a[i], s.Target); gain > 0 {
			wins++
		} else if gain < 0 {
			losses++
		}
	}
	return wins-losses > 3*math.Sqrt(wins+losses)
}

// beatsChance reports whether r has a lower loss on the labelled samples than any constant prediction.
func (e *evaluator) beatsChance(r *reading) bool {
	labelled := filter(e.Samples, func(s Sample) bool { return s.Target != nil })
	own := e.meanLoss(r.votes)
	return len(labelled) > 0 && every(labelled, func(s Sample) bool {
		return own < e.meanLoss(slices.Repeat([]*ml.Prediction{s.Target}, len(e.Samples)))
	})
}

// clearlyBeatsChance reports whether r is more accurate than a guess on class-balanced samples, by two standard errors.
// A map that is fitted to the samples makes any field a little better than a guess.
func (e *evaluator) clearlyBeatsChance(r *reading) bool {
	n := float64(len(filter(e.Samples, func(s Sample) bool { return s.Target != nil })))
	chance := 1 / float64(len(e.Card.Labels))
	return n > 0 && 1-e.meanLoss(r.votes) > chance+2*math.Sqrt(chance*(1-chance)/n)
}

// meanLoss returns the error rate or the MAE on the labelled samples, or 0 without any.
func (e *evaluator) meanLoss(votes []*ml.Prediction) float64 {
	sum, n := 0.0, 0.0
	for i, s := range e.Samples {
		if s.Target != nil && votes[i] != nil {
			sum += Loss(*votes[i], s.Target)
			n++
		}
	}
	return sum / max(n, 1)
}

// Loss returns the absolute error of a number, or 1 for a wrong class. Without a target it is 0.
func Loss(p ml.Prediction, target *ml.Prediction) float64 {
	switch {
	case target == nil:
		return 0
	case p.Label != target.Label:
		return 1
	}
	return math.Abs(p.Number - target.Number)
}

// MatchClasses gives each predicted class a different true class, the most frequent pairs first. It also returns how many
// predictions that makes correct.
func MatchClasses(predicted, truth []int, classes int) (order []int, correct int) {
	counts := make([]int, classes*classes)
	for i := range predicted {
		counts[predicted[i]*classes+truth[i]]++
	}
	pairs := make([]int, len(counts))
	for i := range pairs {
		pairs[i] = i
	}
	slices.SortStableFunc(pairs, func(a, b int) int { return counts[b] - counts[a] })
	order = slices.Repeat([]int{-1}, classes)
	for _, pair := range pairs {
		if from, to := pair/classes, pair%classes; order[from] < 0 && !slices.Contains(order, to) {
			order[from], correct = to, correct+counts[pair]
		}
	}
	return order, correct
}

// isClearMatch reports whether swapping the class of a predicted value with that of any other makes clearly fewer
// predictions correct: five, or among many classes half of the rows of these two. order is from MatchClasses.
func isClearMatch(value int, order, predicted, truth []int) bool {
	const clearLead = 5
	for other := range order {
		lead, rows := 0, 0
		for i, p := range predicted {
			if truth[i] != order[value] && truth[i] != order[other] {
				continue
			}
			rows++
			if order[p] == truth[i] {
				lead++
			} else if p == value || p == other {
				lead--
			}
		}
		if len(order) > 2 {
			rows /= 2
		}
		if other != value && lead < min(clearLead, max(1, rows)) {
			return false
		}
	}
	return slices.Contains(predicted, value)
}
