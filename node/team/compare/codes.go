package compare

import (
	"fmt"
	"slices"

	"caucus/ml"
	"caucus/node/question"
	"caucus/node/vote/weight"
)

// Codes finds the voters that have other codes for the labels of the first one: as many labels, not the same ones, on
// rows that lie in the same places. known has the labels of each voter, as places in labels. A team with more than two
// sets of labels has shared them out, and has no codes.
func Codes(exam weight.Exam, labels []string, known [][]int) (voters []int, doubt Doubt) {
	own, other := slices.Sorted(slices.Values(known[0])), []int(nil)
	for j, its := range known {
		its = slices.Sorted(slices.Values(its))
		if len(its) == 0 || slices.Equal(its, own) {
			continue
		}
		if len(own) < 2 || len(its) != len(own) || other != nil && !slices.Equal(its, other) {
			return nil, Doubt{}
		}
		voters, other = append(voters, j), its
	}
	near, lacking := 0.0, 0.0 // of the own rows whose label they lack
	for _, row := range exam {
		if slices.Contains(other, row.Label) {
			continue
		}
		nearest := 0.0
		for _, j := range voters {
			nearest = max(nearest, row.Near[j])
		}
		near += min(nearest, 1)
		lacking++
	}
	if lacking < ml.LeastRows || near < samePlaces*lacking { // they may lack a rare label by chance
		return nil, Doubt{}
	}
	names := func(places []int) (names []string) {
		for _, l := range places {
			names = append(names, labels[l])
		}
		return names
	}
	const text = "has the labels %s, and you have %s, for the same kind of rows. " +
		"If they mean the same, use the same labels. Until then, it only counts with --for anyone."
	return voters, Doubt{Text: fmt.Sprintf(text, question.ListNames(names(other)), question.ListNames(names(own))), Coded: true}
}
