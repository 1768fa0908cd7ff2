package api

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml/fit"
)

// NewKind returns a good kind of model that none of the members has, as long as there is one. If the first member is
// a copy of others, the kind is for that member, and each of them gets another one.
func NewKind(members []Member) string {
	good, turn := []string{"randforest", "boost", fit.Auto, "linear"}, 0 // released nodes know the first two
	if len(members) > 0 && members[0].CopyOf != "" {
		self := members[0]
		good = slices.DeleteFunc([]string{fit.Auto, "randforest", "boost", "linear"}, func(kind string) bool { return kind == self.Model })
		for _, m := range members {
			if m.Model == self.Model && m.ID < self.ID {
				turn++
			}
		}
	}
	uses := map[string]int{}
	for _, m := range members {
		uses[m.Model]++
	}
	slices.SortStableFunc(good, func(a, b string) int { return uses[a] - uses[b] })
	return good[turn%len(good)]
}

// LabelFlag returns the setting with which another file predicts the same column, such as --label "Survived". It
// is empty for a name in which a shell would run something: names come from other members, too.
func LabelFlag(target string) string {
	if target == "" || strings.ContainsAny(target, "$`\\\"!") {
		return ""
	}
	return fmt.Sprintf(" --label %q", target)
}
