package labels

import (
	"maps"
	"math"
	"slices"
)

// withoutCopies returns rows without their ids and dropped columns. It leaves out those that repeat more often than chance
// explains, or one row that was labelled twenty times would pass for twenty samples.
func (s *Store) withoutCopies(rows []Packed) []Packed {
	const alwaysKept = 2
	rows = without(rows, s.config.Drop)
	type content struct{ features, label string }
	counts := map[content]int{}
	for _, row := range rows {
		counts[content{row.key, row.Label}]++
	}
	runnerUp := 0 // if other rows repeat as often, that is the nature of the data
	if sorted := slices.Sorted(maps.Values(counts)); len(sorted) > 1 {
		runnerUp = sorted[len(sorted)-2]
	}
	total, seen, limits := len(rows), map[content]int{}, map[content]float64{}
	return slices.DeleteFunc(rows, func(row Packed) bool {
		c := content{row.key, row.Label}
		if seen[c]++; seen[c] <= alwaysKept+runnerUp {
			return false
		}
		if limits[c] == 0 {
			share := s.likelyShare(row)
			expected := max(float64(total-counts[c])*share/(1-share), float64(runnerUp))
			limits[c] = alwaysKept + expected + 3*math.Sqrt(expected)
		}
		return float64(seen[c]) > limits[c]
	})
}

// likelyShare returns a generous estimate of the share of independent rows that equal this one. The node's table can tell
// that only for a row with all its features.
func (s *Store) likelyShare(row Packed) float64 {
	const unknown, highest = 0.75, 0.999
	given := slices.Collect(maps.Keys(row.unpack().Features))
	if s.config.CommonestShare == nil || len(namesNotIn(given, s.config.Columns)) > 0 {
		return unknown
	}
	return min(s.config.CommonestShare(), highest)
}
