package labels

import (
	"cmp"
	"maps"
	"slices"
	"sort"

	"caucus/node/api"
	"caucus/node/team"
)

func canAsk(v *team.View, rows []Row) bool {
	features := make([]api.Features, len(rows))
	for i, row := range rows {
		features[i].ByName = row.Features
	}
	_, err := v.Rows(features)
	return err == nil
}

// askable returns the keys of as many rows as fit into one question. A question is a table with the union of its rows'
// columns, so rows with many unusual columns are left out first.
func askable(rows []Row, canAsk func([]Row) bool) map[string]bool {
	uses := map[string]int{}
	for _, row := range rows {
		for name := range row.Features {
			uses[name]++
		}
	}
	widens, alike := map[string]int{}, map[string][]Row{}
	for _, row := range rows {
		if !canAsk([]Row{row}) {
			continue
		}
		key, width := row.Key(), 0
		for name := range row.Features {
			width += len(rows) / uses[name]
		}
		widens[key], alike[key] = width, append(alike[key], row)
	}
	keys := slices.Sorted(maps.Keys(widens))
	slices.SortStableFunc(keys, func(a, b string) int { return cmp.Compare(widens[a], widens[b]) })
	fit := sort.Search(len(keys), func(last int) bool {
		var first []Row
		for _, key := range keys[:last+1] {
			first = append(first, alike[key]...)
		}
		return !canAsk(first)
	})
	kept := map[string]bool{}
	for _, key := range keys[:fit] {
		kept[key] = true
	}
	return kept
}
