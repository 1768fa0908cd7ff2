package labels

import (
	"math"
	"slices"
)

// defaultCommonestShare replaces Config.CommonestShare without a table. It is generous, since the features may have few
// values.
const defaultCommonestShare = 0.75

// withoutCopies returns rows without their ids and dropped columns. It leaves out those that repeat more often than chance
// explains, or one row that was labelled twenty times would pass for twenty samples.
func (s *Store) withoutCopies(rows []Packed) []Packed {
	const alwaysKept = 2
	type content struct{ features, label string }
	rows = without(rows, s.config.Drop)
	copies := map[content]int{}
	for _, row := range rows {
		copies[content{row.key, row.Label}]++
	}
	seen := map[content]int{}
	return slices.DeleteFunc(slices.Clone(rows), func(row Packed) bool {
		c := content{row.key, row.Label}
		if seen[c]++; seen[c] <= alwaysKept {
			return false
		}
		expected := float64(len(rows)-copies[c]) * s.oddsOfCommonestRow()
		return float64(seen[c]) > alwaysKept+expected+3*math.Sqrt(expected)
	})
}

// oddsOfCommonestRow returns how often the most frequent row occurs for each other row, among independent ones.
func (s *Store) oddsOfCommonestRow() float64 {
	share := defaultCommonestShare
	if s.config.CommonestShare != nil {
		share = min(s.config.CommonestShare(), 0.999)
	}
	return share / (1 - share)
}
