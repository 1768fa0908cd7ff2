package sniff

import (
	"cmp"
	"slices"
	"strings"

	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// applyStated replaces the parts of the proposed readings that the owner has stated.
func (pr *proposer) applyStated(proposed []*reading) []*reading {
	all := proposed
	if !pr.Stated.Prediction.IsZero() {
		all = pr.statedPrediction(proposed)
	}
	if pr.Stated.Probabilities.IsZero() {
		return all
	}
	probabilities := pr.statedProbabilities(pr.Stated.Probabilities, proposed)
	if pr.Stated.Prediction.IsZero() {
		all = append(filter(all, pr.mayBeDecision), probabilities)
	}
	for _, r := range all {
		r.Probabilities = probabilities.Probabilities
		r.Classes = probabilities.Classes
		pr.settleSingle(pr.evaluate(r))
	}
	return all
}

// mayBeDecision reports whether the name or the values of a field say that it is the app's own prediction. No other
// guess takes precedence over stated probabilities.
func (e *evaluator) mayBeDecision(r *reading) bool {
	return r.isUsable() && !e.isScore(r) && (r.rank <= likely || e.hasClassNames(r))
}

// statedPlace returns the place of a stated selector. An error field counts unless every reply has one.
func (pr *proposer) statedPlace() place {
	hasError := func(s Sample) bool { return wire.ErrorIn(s.Reply.Value) != nil }
	if len(pr.Samples) > 0 && every(pr.Samples, hasError) {
		return place{}
	}
	return place{errors: errorFields("$")}
}

// statedPrediction returns the readings of --reply. If that selects a proposed field, its probabilities are kept.
func (pr *proposer) statedPrediction(proposed []*reading) []*reading {
	r := pr.newReading(pr.statedPlace(), contract.Shape{Prediction: pr.Stated.Prediction})
	r.isStated = true
	if r.labels() == nil {
		if list := pr.statedProbabilities(pr.Stated.Prediction, proposed); list.fits() {
			return []*reading{list}
		}
	}
	for _, other := range proposed {
		if other.Prediction.String() != r.Prediction.String() {
			continue
		}
		r.key = other.key
		r.Trained = other.Trained
		r.Probabilities = other.Probabilities
		r.Classes = other.Classes
	}
	pr.settleDecimal(r)
	return pr.interpret(pr.evaluate(r))
}

// statedProbabilities returns a reading with only probabilities. A proposal may know where their classes are.
func (pr *proposer) statedProbabilities(selector contract.Selector, proposed []*reading) *reading {
	shape := contract.Shape{Probabilities: selector}
	for _, r := range proposed {
		if !r.Classes.IsZero() && strings.HasPrefix(r.Probabilities.String()+"[", selector.String()+"[") {
			shape.Probabilities = r.Probabilities
			shape.Classes = r.Classes
		}
	}
	return pr.newReading(pr.statedPlace(), shape)
}

// settleSingle decides what a single stated probability means. For two classes, it belongs to one of them if it is
// higher wherever that one is predicted, and is sometimes below a half. Otherwise it is the prediction's confidence.
func (pr *proposer) settleSingle(r *reading) {
	var all []float64
	byClass := map[int][]float64{}
	for i, a := range r.answers {
		if a == nil || len(a.Scores) != 1 {
			continue
		}
		all = append(all, a.Scores[0])
		if p := r.votes[i]; p != nil {
			byClass[p.Label] = append(byClass[p.Label], a.Scores[0])
		}
	}
	if all == nil {
		return
	}
	r.Single.Scale = max(1, pr.Stated.Scale)
	if slices.Max(all) > 1 {
		r.Single.Scale = 100
	}
	switch classes := pr.Card.Labels; {
	case len(classes) != 2:
	case r.Prediction.IsZero():
		r.Single.Class = cmp.Or(pr.Stated.Positive, classes[1])
	case byClass[0] == nil || slices.Min(all) >= r.Single.Scale/2:
	case byClass[1] == nil || slices.Min(byClass[1]) >= slices.Max(byClass[0]):
		r.Single.Class = classes[1]
	case slices.Min(byClass[0]) >= slices.Max(byClass[1]):
		r.Single.Class = classes[0]
	}
	pr.evaluate(r)
}
