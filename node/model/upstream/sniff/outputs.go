package sniff

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// The grades of an output, from the most to the least likely to be the prediction.
const (
	gradeClass  = iota // a class name, or the probabilities of all classes
	gradeNamed         // a number that is named like the target, or as a prediction
	gradeNumber        // a class index, or the number of a regression
	gradeProbability
	gradeConfidence
	gradeUnusable
)

// proposeOutputs returns the readings of a protocol's outputs. Only the first one counts as named.
func (pr *proposer) proposeOutputs(root place, outputs []wire.Output) (all []*reading) {
	grades := map[*reading]int{}
	for i, o := range outputs {
		p := root.member("data", explicit).item(i)
		if o.IsTensor {
			p = root.member(o.Name, explicit)
		}
		p.key = ""
		p.isRow = o.IsTensor
		readings := pr.propose(p)
		if o.IsTensor && len(p.item(1).values) > 0 {
			readings = []*reading{pr.newReading(p, contract.Shape{Probabilities: contract.Path(p.path)})}
		}
		for _, r := range readings {
			grades[r] = pr.grade(r, o, p.values)
			all = append(all, r)
		}
	}
	if all == nil {
		return nil
	}
	slices.SortStableFunc(all, func(a, b *reading) int { return grades[a] - grades[b] })
	best := all[0]
	for _, r := range all[1:] {
		isDecision := grades[r] == gradeClass && r.key == "" && r.Probabilities.IsZero()
		if outputs[0].IsTensor && r.Prediction.IsZero() {
			best.Probabilities = r.Probabilities
		} else if isDecision && !best.Probabilities.IsZero() { // the app's own decision wins over its most probable class
			best.Prediction = r.Prediction
			break
		}
	}
	for _, r := range all[1:] {
		r.rank = unnamed
	}
	pr.evaluate(best)
	return all
}

func (pr *proposer) grade(r *reading, o wire.Output, values []any) int {
	key := ml.ColumnKey(o.Name)
	isFloat := strings.Contains(string(wire.ToJSON(values)), ".") // Python writes a class as 1, and a probability as 1.0
	mayBeProbability := pr.Card.Number == nil && isFloat && within(r.numbers(), 0, 1)
	switch {
	case o.IsTensor && r.Prediction.IsZero():
		return gradeUnusable
	case o.IsTensor && isConfidenceName(o.Name):
		return gradeConfidence
	case o.IsTensor:
		return gradeNumber
	case !r.isUsable():
		return gradeUnusable
	case r.numbers() == nil || !r.Probabilities.IsZero():
		return gradeClass
	case key != "" && key == ml.ColumnKey(pr.Card.Target):
		return gradeNamed
	case isConfidenceName(o.Name):
		return gradeConfidence
	case mayBeProbability && !every(r.numbers(), isWhole):
		return gradeProbability
	case isLogarithm(o.Name, pr.Card.Target):
		return gradeNumber
	case isPredictionKey(key), slices.Contains(labelKeys, key) && key != "output": // Gradio's name for an unnamed output
		return gradeNamed
	case mayBeProbability:
		return gradeProbability
	}
	return gradeNumber
}
