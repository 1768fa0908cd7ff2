package scoring

import (
	"math"
	"slices"

	"caucus/node/scoring/collect"
)

// withoutCopies leaves out the labelled rows that repeat more often than chance explains, or one row that was labelled
// twenty times would pass for twenty samples. Equal rows stay where the features have few values.
func (e *Evaluator) withoutCopies(rows []LabelledRow) []LabelledRow {
	const alwaysKept = 2
	seen := map[uint64]float64{}
	return slices.DeleteFunc(slices.Clone(rows), func(row LabelledRow) bool {
		key := collect.Hash(row.Features, row.Label)
		if seen[key]++; seen[key] <= alwaysKept {
			return false
		}
		expected := float64(len(rows)) * e.chanceOf(row)
		return seen[key] > alwaysKept+expected+3*math.Sqrt(expected)
	})
}

// chanceOf returns a generous estimate of the probability that an independent row equals this one. Without a table, the
// only sign of a rare row is a measured value.
func (e *Evaluator) chanceOf(row LabelledRow) float64 {
	if e.Table != nil {
		return e.commonestShare()
	}
	for _, value := range row.Features {
		if x, isNumber := value.Number(); isNumber && x != math.Trunc(x) {
			return 0.01
		}
	}
	return 1
}
