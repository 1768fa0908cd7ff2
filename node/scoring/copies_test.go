package scoring

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/vote/weight"
)

// drawRows returns rows with two features, each of which has the given number of values.
func drawRows(r *rand.Rand, n, values int) (rows []LabelledRow) {
	for range n {
		features := map[string]ml.Value{"a": ml.Number(float64(r.IntN(values))), "b": ml.Number(float64(r.IntN(values)))}
		rows = append(rows, LabelledRow{Features: features, Label: []string{"no", "yes"}[min(1, r.IntN(4))]})
	}
	return rows
}

func evaluatorOn(t *testing.T, rows []LabelledRow) *Evaluator {
	csv := "a,b,ill\n"
	for _, row := range rows {
		csv += fmt.Sprintf("%s,%s,%s\n", row.Features["a"], row.Features["b"], row.Label)
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return &Evaluator{Config: Config{Table: table}, commonestShare: table.CommonestShare}
}

func TestCopiesOfALabelledRowAreNoSample(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	measured := LabelledRow{Features: map[string]ml.Value{"a": ml.Number(5.1), "b": ml.Number(3)}, Label: "yes"}
	for name, e := range map[string]*Evaluator{"with a table": evaluatorOn(t, drawRows(r, 150, 40)), "without": {}} {
		for _, copies := range []int{20, 100} {
			if kept := len(e.withoutCopies(slices.Repeat([]LabelledRow{measured}, copies))); kept < 1 || kept > weight.MinRows/2 {
				t.Errorf("%s, %d of %d copies count", name, kept, copies)
			}
		}
	}
}

func TestRowsThatAreEqualByChanceAllCount(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, values := range []int{2, 3, 5, 10, 40} {
		for _, n := range []int{20, 200, 1000} {
			rows := drawRows(r, n, values)
			for name, e := range map[string]*Evaluator{"with a table": evaluatorOn(t, drawRows(r, 300, values)), "without": {}} {
				if kept := len(e.withoutCopies(rows)); kept != n {
					t.Errorf("%s and %d values per feature, %d of %d rows count", name, values, kept, n)
				}
			}
		}
	}
}
