package api

import (
	"fmt"
	"slices"
	"strings"

	"caucus/ml/fit"
)

// NewKind returns the good kind of model that the fewest members have.
func NewKind(members []Member) string {
	good := []string{"randforest", "boost", fit.Auto, "linear"} // released nodes know the first two
	uses := map[string]int{}
	for _, m := range members {
		uses[m.Model]++
	}
	return slices.MinFunc(good, func(a, b string) int { return uses[a] - uses[b] })
}

// LabelFlag returns the setting with which another file predicts the same column, such as --label "Survived". It
// is empty for a name in which a shell would run something: names come from other members, too.
func LabelFlag(target string) string {
	if target == "" || strings.ContainsAny(target, "$`\\\"!") {
		return ""
	}
	return fmt.Sprintf(" --label %q", target)
}
