package labels

import (
	"fmt"
	"maps"
	"math"
	"math/rand/v2"
	"slices"

	"caucus/ml"
	"caucus/ml/rowmatch"
)

// A new row replaces the stored one with its id. This file decides which rows get the same.

// id identifies one of this node's rows. For a row of a table it is a keyed hash of its features before --drop, so if the
// user labels the table again, the new labels replace the old ones. For others, see observation.
func (s *Store) id(row Packed) string {
	if row.apart != "" {
		return row.apart
	}
	return rowmatch.SecretID(s.idKey, row.content, 1)
}

// observation gives a single row an id of its own, since two passengers may have equal features. Only the labels for one
// prediction (round) share an id. An image needs none: its embedding tells it from others.
func (s *Store) observation(row Packed, round string) Packed {
	if row.isImage {
		return row
	}
	if round == "" {
		round = fmt.Sprint(rand.Uint64())
	}
	return row.withApart(ml.Text(rowmatch.SecretID(s.idKey, "round "+round, 1)))
}

// forSaving returns newly labelled rows without the --drop columns, and with their ids. A table whose rows equal stored
// ones only by chance takes the next series of ids, and finds that one again if it is labelled once more.
func (s *Store) forSaving(rows []Packed) []Packed {
	chance := matchChance(rows, len(s.own))
	if chance == 0 {
		return s.withIDs(rows, 0)
	}
	positions := map[string]int{}
	for i, row := range s.own {
		positions[s.id(row)] = i
	}
	for series := 0; ; series++ {
		kept := s.withIDs(rows, series)
		var matches []int
		for _, row := range kept {
			if i, isStored := positions[s.id(row)]; isStored {
				matches = append(matches, i)
			}
		}
		if matches == nil || areConsecutive(matches) || rowmatch.IsBeyondChance(len(matches), len(rows), chance) {
			return kept
		}
	}
}

// matchChance estimates how likely a row of a table is to equal one of so many others, from how often its own rows are
// equal. It is 0 for images and single rows.
func matchChance(rows []Packed, others int) float64 {
	isKnown := func(row Packed) bool { return row.isImage || row.apart != "" }
	if others == 0 || len(rows) == 0 || slices.ContainsFunc(rows, isKnown) {
		return 0
	}
	counts := map[string]int{}
	for _, row := range rows {
		counts[row.content]++
	}
	unique := float64(rowmatch.Count(slices.Collect(maps.Values(counts)))[1])
	n := float64(len(rows))
	return 1 - math.Pow(unique/n, float64(others)/n)
}

// areConsecutive reports whether half of the positions follow the one before. That tells a table again even if it has so
// few distinct rows that any other matches it too.
func areConsecutive(positions []int) bool {
	const minSteps = 3
	steps := 0
	for i := 1; i < len(positions); i++ {
		if positions[i] == positions[i-1]+1 {
			steps++
		}
	}
	return steps >= minSteps && 2*steps >= len(positions)
}

// withIDs removes the --drop columns. It adds the id where the remaining cells would not give it: to rows that have lost a
// column, to equal rows, which are separate observations, and to all of a later series.
func (s *Store) withIDs(rows []Packed, series int) []Packed {
	kept := without(rows, s.config.Drop)
	seen := map[string]int{}
	idOf := s.idFinder()
	for i, row := range rows {
		seen[row.content]++
		nth := seen[row.content]
		switch {
		case row.apart != "":
			kept[i] = kept[i].withApart(ml.Text(row.apart))
		case series > 0:
			id := rowmatch.SecretID(s.idKey, fmt.Sprint("series ", series, row.content), nth)
			kept[i] = kept[i].withApart(ml.Text(id))
		case nth > 1 || kept[i].key != row.key:
			kept[i] = kept[i].withApart(ml.Text(idOf(row, nth)))
		}
	}
	return kept
}
