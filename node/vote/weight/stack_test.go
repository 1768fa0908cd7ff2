package weight_test

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"caucus/node/vote"
	"caucus/node/vote/weight"
)

func TestStack(t *testing.T) {
	for _, c := range []struct {
		name   string
		rows   int
		noise  []float64 // noise in each voter's numbers; the best weights are proportional to 1 / noise²
		voters []int
		want   []float64
	}{
		{"equal voters", 2000, []float64{1, 1, 1}, []int{0, 1, 2}, []float64{1, 1, 1}},
		{"one is twice as good", 2000, []float64{1, 2, 2}, []int{0, 1, 2}, []float64{2, 0.5, 0.5}},
		{"one is perfect", 100, []float64{0, 2, 2}, []int{0, 1, 2}, []float64{3, 0, 0}},
		{"one has another table", 2000, []float64{1, 2, 0}, []int{0, 1}, []float64{1.6, 0.4, 1}},
		{"too few rows", 19, []float64{0, 2, 2}, []int{0, 1, 2}, []float64{1, 1, 1}},
		{"errors whose squares overflow", 100, []float64{1e200, 1e200, 1e200}, []int{0, 1, 2}, []float64{1, 1, 1}},
		{"nobody", 100, []float64{0, 2, 2}, nil, []float64{1, 1, 1}},
	} {
		random, set := rand.New(rand.NewPCG(1, 2)), make(weight.ValidationSet, c.rows)
		for k := range set {
			set[k].Label = -1
			for _, noise := range c.noise {
				set[k].Votes = append(set[k].Votes, vote.Ballot{Number: noise * random.NormFloat64()})
			}
		}
		learned := []float64{1, 1, 1}
		set.Stack(learned, c.voters)
		if !slices.EqualFunc(learned, c.want, func(got, want float64) bool { return got > 0 && math.Abs(got-want) < 0.1 }) {
			t.Errorf("%s: got %.3f, want %v", c.name, learned, c.want)
		}
	}
}
