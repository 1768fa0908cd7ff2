package api

import (
	"slices"

	"caucus/ml/train"
)

// NewKind suggests a kind of model for a new member: of four good kinds, the one that the team uses least.
func NewKind(members []Member) string {
	good := []string{"randforest", "boost", train.Auto, "linear"} // released nodes know the first two
	uses := map[string]int{}
	for _, m := range members {
		uses[m.Model]++
	}
	return slices.MinFunc(good, func(a, b string) int { return uses[a] - uses[b] })
}
