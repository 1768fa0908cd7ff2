package labels

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"caucus/node/api"
	"caucus/node/team"
)

// canAsk reports whether rows are valid, and together small enough for one prediction request.
func canAsk(v *team.View, rows []Row) bool {
	features := make([]api.Features, len(rows))
	for i, row := range rows {
		features[i].ByName = row.Features
	}
	_, err := v.Rows(features)
	return err == nil
}

// askable picks as many rows as fit into one prediction request, and returns the Key of each. A request is one table with
// every column that any of its rows has. A column that few rows have thus widens all rows, so the rows with many such columns
// are left out first.
func askable(rows []Row, canAsk func([]Row) bool) map[string]bool {
	uses := map[string]int{}
	for _, row := range rows {
		for name := range row.Features {
			uses[name]++
		}
	}
	costs, byKey := map[string]int{}, map[string][]Row{}
	for _, row := range rows {
		if !canAsk([]Row{row}) {
			continue
		}
		key, cost := row.Key(), 0
		for name := range row.Features {
			cost += len(rows) / uses[name]
		}
		costs[key], byKey[key] = cost, append(byKey[key], row)
	}
	keys := slices.Sorted(maps.Keys(costs))
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(costs[a], costs[b]) })
	fit := sort.Search(len(keys), func(last int) bool {
		var first []Row
		for _, key := range keys[:last+1] {
			first = append(first, byKey[key]...)
		}
		return !canAsk(first)
	})
	kept := map[string]bool{}
	for _, key := range keys[:fit] {
		kept[key] = true
	}
	return kept
}
