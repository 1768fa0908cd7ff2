package metric

import (
	"slices"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
)

// aucTerms returns each row's term of the macro AUC: DeLong's placement values, summed over the classes.
func aucTerms(t Targets, p Predictions, rows []int) []float64 {
	terms, classes := make([]float64, len(rows)), 0.0
	var inClass, others []placed
	for _, class := range averagedClasses(t.classRows(rows), len(p.Probabilities)) {
		probabilities := p.Probabilities[class]
		inClass, others = inClass[:0], others[:0]
		for k, i := range rows {
			if row := (placed{k, probabilities[i]}); t.Values[i] == float64(class) {
				inClass = append(inClass, row)
			} else {
				others = append(others, row)
			}
		}
		switch {
		case len(inClass) == 0 || len(others) == 0:
			continue
		case len(inClass) <= len(others):
			addPlacements(terms, inClass, others, 1)
		default:
			addPlacements(terms, others, inClass, -1)
		}
		classes++
	}
	if classes == 0 {
		return nil
	}
	floats.Scale(1/classes, terms)
	return terms
}

// averagedClasses leaves out the classes with under ml.MinRows rows, if two others remain. A stray label would else count
// as much as any class, and out of fold its AUC is near 0.
func averagedClasses(counts []float64, classes int) []int {
	var all, large []int
	for class := range classes {
		all = append(all, class)
		if class < len(counts) && counts[class] >= ml.MinRows {
			large = append(large, class)
		}
	}
	if len(large) < 2 {
		return all
	}
	return large
}

// placed is a row's probability of one class.
type placed struct {
	term        int // index of the row's term
	probability float64
}

// addPlacements adds the terms of one class against the rest. The smaller side should have the higher probabilities
// if sign is 1, and the lower ones if it is -1. Its terms add up to the AUC, and those of the larger side to 0. So a
// test cannot be surer than the few rows of a rare class allow.
//
// Only the smaller side is sorted, so many classes cost little more than two.
func addPlacements(terms []float64, smaller, larger []placed, sign float64) {
	sorted := make([]float64, len(smaller))
	for k, row := range smaller {
		sorted[k] = sign * row.probability
	}
	slices.Sort(sorted)
	sorted = slices.Compact(sorted)

	// A slot is a distinct value of the smaller side (odd index), or the gap beside one (even index).
	slotOf := func(row placed) int {
		k, isEqual := slices.BinarySearch(sorted, sign*row.probability)
		if isEqual {
			return 2*k + 1
		}
		return 2 * k
	}
	smallSlots, smallBelow := shareBelow(smaller, slotOf, 2*len(sorted)+1)
	largeSlots, largeBelow := shareBelow(larger, slotOf, 2*len(sorted)+1)
	auc := 0.0
	for k, row := range smaller {
		term := largeBelow[smallSlots[k]] / float64(len(smaller))
		terms[row.term] += term
		auc += term
	}
	for k, row := range larger {
		terms[row.term] += (1 - smallBelow[largeSlots[k]] - auc) / float64(len(larger))
	}
}

// shareBelow returns each row's slot, and for each slot the share of the rows below it. Those in it count half.
func shareBelow(rows []placed, slotOf func(placed) int, slots int) (slotOfRow []int, below []float64) {
	slotOfRow, below = make([]int, len(rows)), make([]float64, slots)
	for k, row := range rows {
		slotOfRow[k] = slotOf(row)
		below[slotOfRow[k]]++
	}
	passed := 0.0
	for slot, count := range below {
		below[slot] = (passed + count/2) / float64(len(rows))
		passed += count
	}
	return slotOfRow, below
}
