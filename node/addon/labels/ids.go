package labels

import (
	"fmt"
	"iter"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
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

// labelsOf returns the stored label of each round that has one. rounds yields their ids and features.
func (s *Store) labelsOf(rounds iter.Seq2[string, map[string]ml.Value]) map[string]string {
	s.mu.Lock()
	defer s.mu.Unlock()
	byID := map[string]string{}
	for _, row := range s.own {
		if row.isImage || row.apart != "" {
			byID[s.id(row)] = row.Label
		}
	}
	if len(byID) == 0 {
		return nil
	}
	labels := map[string]string{}
	for round, features := range rounds {
		if label, ok := byID[s.id(s.observation(Row{Features: features}.Pack(), round))]; ok {
			labels[round] = label
		}
	}
	return labels
}

// forSaving returns newly labelled rows without the --drop columns, and with their ids. A table whose rows equal stored
// ones only by chance gets a new series of ids. One that repeats earlier tables gets theirs.
func (s *Store) forSaving(rows []Packed) []Packed {
	kept := s.withIDs(rows, 0)
	isObserved := func(row Packed) bool { return row.isImage || row.apart != "" }
	if len(s.own) == 0 || slices.ContainsFunc(rows, isObserved) {
		return kept
	}
	positions := map[string]int{} // from 1
	last := 0
	for i, row := range s.own {
		positions[s.id(row)] = 1 + i
		last = max(last, seriesOf(row))
	}
	chance := s.matchChance(rows)
	open := make([]int, len(rows)) // the rows that have replaced none yet
	for i := range open {
		open[i] = i
	}
	for series := 0; series <= last && len(open) > 0; series++ {
		openRows := table.Pick(rows, open)
		found := make([]int, len(open))
		for k, id := range s.idsIn(series, openRows) {
			found[k] = positions[id]
		}
		if !isRepeat(openRows, found, len(s.own), chance) {
			continue
		}
		named := s.withIDs(openRows, series)
		isFirstRepeat := len(open) == len(rows) // the new rows join this series
		var rest []int
		for k, i := range open {
			if found[k] > 0 || isFirstRepeat {
				kept[i] = named[k]
			}
			if found[k] == 0 {
				rest = append(rest, i)
			}
		}
		open = rest
	}
	isTaken := func(row Packed) bool { return positions[s.id(row)] > 0 }
	if len(open) == len(rows) && slices.ContainsFunc(kept, isTaken) {
		return s.withIDs(rows, last+1)
	}
	return kept
}

// matchChance estimates how likely a new row is to equal a stored one, from how often rows are equal among themselves.
func (s *Store) matchChance(rows []Packed) float64 {
	chance := 1 - math.Pow(uniqueShare(rows), float64(len(s.own))/float64(len(rows)))
	if len(s.config.Drop) > 0 { // stored rows may have differed in those columns
		return chance
	}
	return max(chance, 1-uniqueShare(without(s.own, nil)))
}

func uniqueShare(rows []Packed) float64 {
	counts := map[string]int{}
	for _, row := range rows {
		counts[row.content]++
	}
	unique := rowmatch.Count(slices.Collect(maps.Values(counts)))[1]
	return float64(unique) / float64(len(rows))
}

// isRepeat reports whether a table is an earlier one again. found has the position of each row's id among the stored
// rows, or 0. With few distinct rows any table matches, and only the order tells.
func isRepeat(rows []Packed, found []int, stored int, chance float64) bool {
	const minSteps = 3
	var matches, changes, steps int
	for i, position := range found {
		if position == 0 {
			continue
		}
		matches++
		if i > 0 && rows[i].content != rows[i-1].content { // equal rows are consecutive in any sorted table
			changes++
			if position == found[i-1]+1 {
				steps++
			}
		}
	}
	switch {
	case matches == 0:
		return false
	case matches == len(rows) && (matches == stored || steps == changes):
		return true
	}
	return chance == 0 || steps >= minSteps && 2*steps >= changes || rowmatch.IsBeyondChance(matches, len(rows), chance)
}

// seriesOf returns the number that a row's id begins with, or 0.
func seriesOf(row Packed) int {
	digits, _, _ := strings.Cut(row.apart, "id")
	series, _ := strconv.Atoi(digits)
	return series
}

// seriesID returns the id of the nth of some equal rows, in a series after the first.
func (s *Store) seriesID(series int, row Packed, nth int) string {
	return strconv.Itoa(series) + rowmatch.SecretID(s.idKey, fmt.Sprint(series, row.content), nth)
}

// idsIn returns the ids that withIDs gives to a table's rows. For a later series, it saves repacking them.
func (s *Store) idsIn(series int, rows []Packed) (ids []string) {
	if series == 0 {
		for _, row := range s.withIDs(rows, 0) {
			ids = append(ids, s.id(row))
		}
		return ids
	}
	seen := map[string]int{}
	for _, row := range rows {
		seen[row.content]++
		ids = append(ids, s.seriesID(series, row, seen[row.content]))
	}
	return ids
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
			kept[i] = kept[i].withApart(ml.Text(s.seriesID(series, row, nth)))
		case nth > 1 || kept[i].key != row.key:
			kept[i] = kept[i].withApart(ml.Text(idOf(row, nth)))
		}
	}
	return kept
}
