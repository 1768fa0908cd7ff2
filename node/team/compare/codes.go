package compare

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/vote/weight"
)

// FindRecodedClasses finds voters that seem to use other names for this node's classes, such as 1/2 for 0/1: their rows
// resemble this node's, and their label set differs but has the same size. known[j] has voter j's labels as indexes
// into labels; voter 0 is this node. With more than two label sets, the members simply know different classes, and
// FindRecodedClasses finds nothing.
func FindRecodedClasses(set weight.ValidationSet, labels []string, known [][]int) (voters []int, doubt Mismatch) {
	own, other := slices.Sorted(slices.Values(known[0])), []int(nil)
	for j, its := range known {
		its = slices.Sorted(slices.Values(its))
		if len(its) == 0 || slices.Equal(its, own) {
			continue
		}
		if len(own) < 2 || len(its) != len(own) || other != nil && !slices.Equal(its, other) {
			return nil, Mismatch{}
		}
		voters, other = append(voters, j), its
	}
	near, lacking := 0.0, 0.0 // lacking counts the rows whose label these voters lack; near, those like the voters' data
	for _, row := range set {
		if slices.Contains(other, row.Label) {
			continue
		}
		nearest := 0.0
		for _, j := range voters {
			nearest = max(nearest, row.Density[j])
		}
		near += min(nearest, 1)
		lacking++
	}
	if lacking < ml.MinRows || near < minCodesDensity*lacking { // too little evidence: a rare label may be absent by chance
		return nil, Mismatch{}
	}
	names := func(indexes []int) string { return phrase.Names(table.Pick(labels, indexes)) }
	const text = "has the classes %s, and you have %s, for similar rows. " +
		"If they mean the same, use the same labels. Until then, it votes only on anyone's rows (--for anyone)."
	return voters, Mismatch{Text: fmt.Sprintf(text, names(other), names(own)), OtherCodes: true}
}
