package dataset_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
)

func TestCopiesOfTargetAreFoundInAnyCoding(t *testing.T) {
	t.Parallel()
	dear := func(price float64) any { return price > 150 }
	size := func(price float64) any { return []string{"small", "medium", "large"}[int(price-100)/34] }
	same := func(price float64) any { return price }
	for name, c := range map[string]struct {
		feature, target func(price float64) any
		isCopy          bool
	}{
		"classes as numbers":   {func(p float64) any { return (int(p-100)/34 + 1) % 3 }, size, true},
		"classes as words":     {size, func(p float64) any { return int(p-100) / 34 }, true},
		"the source of a rule": {same, dear, true},
		"a logarithm":          {same, func(p float64) any { return math.Log(p) }, true},
		"a falling function":   {func(p float64) any { return 1 / p }, same, true},
		"a strong feature":     {func(p float64) any { return p + 20*math.Sin(1000*p) }, dear, false},
		"a strong predictor":   {func(p float64) any { return p + 5*math.Sin(1000*p) }, same, false},
		"a coarser category":   {dear, size, false},
		"one extreme case":     {same, func(p float64) any { return p > 199 }, false},
		"a single class":       {same, func(float64) any { return "house" }, false},
	} {
		t.Run(name, func(t *testing.T) {
			random, csv := rand.New(rand.NewPCG(1, 2)), "noise,feature,target\n"
			for range 200 {
				price := 100 + 100*random.Float64()
				csv += fmt.Sprintf("%v,%v,%v\n", random.Float64(), c.feature(price), c.target(price))
			}
			table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "target"})
			must.NoError(t, err)
			want := map[bool]string{true: "[feature]", false: "[]"}[c.isCopy]
			if got := fmt.Sprint(table.CopiesOfTarget(true)); got != want {
				t.Errorf("got %s, want %s", got, want)
			}
			if got := table.CopiesOfTarget(false); (got != nil) != (c.isCopy && name != "the source of a rule") {
				t.Errorf("without ranges: %v", got)
			}
		})
	}
}
