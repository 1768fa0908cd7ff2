package rowmatch

import (
	"cmp"
	"maps"
	"slices"

	"caucus/ml"
)

// These limit the time of FindSubset for wide tables.
const (
	subsetStarts     = 3  // columns that the search begins with, in turn
	subsetColumns    = 64 // columns that it tries to pair
	subsetCandidates = 4  // partners that it tries for one column
)

// FindSubset locates the rows of part in whole, although columns may have been renamed, added or transformed. It pairs
// columns greedily by their cells, as long as every row of part still occurs in whole. The result maps each row of part that
// then equals exactly one row of whole to that row.
//
// It returns nil unless half of part's distinct rows get a match of their own. If part is no subset, only columns with few
// values can be paired, and those single out few rows.
func FindSubset(part, whole Version) map[int]int {
	columns, others := valueSets(part), valueSets(whole)
	slices.SortStableFunc(columns, func(a, b valueSet) int { return len(b.values) - len(a.values) })
	var pairs [][]commonColumn // for each column of part, its possible pairings
	for _, c := range columns {
		if candidates := c.pairings(others); candidates != nil {
			pairs = append(pairs, candidates)
		}
		if len(pairs) == subsetColumns {
			break
		}
	}
	for start := range min(subsetStarts, len(pairs)) { // an imputed column fits alone, but with no other
		found := uniqueMatches(pairs[start:], part.Len, whole.Len)
		if distinct := Count(slices.Collect(maps.Values(found))); 2*len(distinct) >= len(Count(part.Keys())) && namesAgree(columns, others, found) {
			return found
		}
	}
	return nil
}

// namesAgree reports whether most columns that have one name in both tables are mostly equal in the matched
// rows. Two years of sales share their stores and weeks, but little else.
func namesAgree(part, whole []valueSet, matches map[int]int) bool {
	named, agreeing := 0, 0
	for _, c := range part {
		j := slices.IndexFunc(whole, c.hasNameOf)
		if j < 0 || len(c.values) == 2 { // a one-hot encoding must not count once for each category
			continue
		}
		equal := 0
		for i, k := range matches {
			if c.cells[i] == whole[j].cells[k] {
				equal++
			}
		}
		named++
		if 4*equal >= 3*len(matches) { // the rest may be imputed
			agreeing++
		}
	}
	return named == 0 || 2*agreeing > named
}

// A valueSet is a column with its distinct cells.
type valueSet struct {
	name   string
	index  int
	cells  []uint32
	values []uint32 // sorted
}

// valueSets returns the columns of v, except constants and row numbers.
func valueSets(v Version) (sets []valueSet) {
	for j, name := range v.Names {
		values := slices.Compact(slices.Sorted(slices.Values(v.Cells[j])))
		if len(values) > 1 && !slices.Contains(v.Counters, name) {
			sets = append(sets, valueSet{ml.ColumnKey(name), j, v.Cells[j], values})
		}
	}
	return sets
}

// pairings pairs c with the columns that have all its values: the one with its name, or else the most similar ones.
func (c valueSet) pairings(others []valueSet) (pairs []commonColumn) {
	if i := slices.IndexFunc(others, c.hasNameOf); i >= 0 {
		others = others[i : i+1]
	}
	others = slices.DeleteFunc(slices.Clone(others), func(o valueSet) bool { return slices.ContainsFunc(c.values, o.lacks) })
	distance := func(o valueSet) int { return max(o.index-c.index, c.index-o.index) }
	slices.SortStableFunc(others, func(a, b valueSet) int {
		return cmp.Or(len(a.values)-len(b.values), distance(a)-distance(b))
	})
	for _, o := range others[:min(len(others), subsetCandidates)] {
		pairs = append(pairs, commonColumn{name: o.name, old: o.cells, now: c.cells})
	}
	return pairs
}

func (c valueSet) hasNameOf(other valueSet) bool { return c.name == other.name }

func (c valueSet) lacks(value uint32) bool {
	_, found := slices.BinarySearch(c.values, value)
	return !found
}

// uniqueMatches is one greedy pass of FindSubset. It needs two paired columns: unrelated tables can share dates or ids.
func uniqueMatches(pairs [][]commonColumn, partLen, wholeLen int) (matches map[int]int) {
	var paired columns
	for _, candidates := range pairs {
		for _, c := range candidates {
			with := append(paired.without(c.name), c)
			if len(with) == len(paired) { // that column of whole is taken
				continue
			}
			whole, part := with.cells()
			if found, ok := locate(RowKeys(partLen, part...), RowKeys(wholeLen, whole...)); ok {
				paired, matches = with, found
				break
			}
		}
		if len(paired) > 1 && len(matches) == partLen {
			break
		}
	}
	if len(paired) < 2 {
		return nil
	}
	return matches
}

// locate maps the index of each key in part to its index in whole, if it is unique there. It fails if whole lacks a key.
func locate(part, whole []uint64) (matches map[int]int, ok bool) {
	const repeated = -1
	indexes := map[uint64]int{}
	for i, key := range whole {
		if _, seen := indexes[key]; seen {
			i = repeated
		}
		indexes[key] = i
	}
	matches = map[int]int{}
	for i, key := range part {
		index, found := indexes[key]
		if !found {
			return nil, false
		}
		if index != repeated {
			matches[i] = index
		}
	}
	return matches, true
}
