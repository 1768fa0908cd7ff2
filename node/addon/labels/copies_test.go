package labels_test

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/addon/labels"
	"caucus/node/vote/weight"
)

// drawRows returns rows with two standardised features, each of which has the given number of values.
func drawRows(r *rand.Rand, n, values int) (rows []labels.Row) {
	draw := func() ml.Value { return ml.Number(float64(r.IntN(values)) - 0.37) }
	for range n {
		features := map[string]ml.Value{"a": draw(), "b": draw()}
		rows = append(rows, labels.Row{Features: features, Label: []string{"no", "yes"}[min(1, r.IntN(4))]})
	}
	return rows
}

// countUsed returns how many rows count on a node that was trained on table, which may be nil.
func countUsed(t *testing.T, rows, table []labels.Row) int {
	var config labels.Config
	if table != nil {
		var csv strings.Builder
		csv.WriteString("a,b,ill\n")
		for _, row := range table {
			fmt.Fprintf(&csv, "%s,%s,%s\n", row.Features["a"], row.Features["b"], row.Label)
		}
		config.Columns = []string{"a", "b"}
		config.CommonestShare = must.Value(dataset.Read(strings.NewReader(csv.String()), dataset.Options{})).CommonestShare
	}
	_, folder := open(t, t.TempDir())
	l := must.Value(labels.Open(folder, config, slog.New(slog.DiscardHandler)))
	must.Value(l.Add(packed(rows)))
	if stored := l.Labels().Given["bo"]; stored != len(rows) {
		t.Errorf("%d of %d rows are stored", stored, len(rows))
	}
	return l.Labels().Used
}

func TestCopiesOfALabelledRowAreNoSample(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	table := drawRows(r, 150, 40)
	copies := slices.Repeat(drawRows(r, 1, 40), 100)
	for _, table := range [][]labels.Row{table, nil} {
		if used := countUsed(t, copies, table); used != 2 {
			t.Errorf("with a table of %d rows, %d of 100 copies count", len(table), used)
		}
	}
	if used := countUsed(t, append(copies, drawRows(r, 10, 40)...), table); used < 11 || used >= weight.MinRows {
		t.Errorf("100 copies and 10 other rows count as %d", used)
	}
}

func TestRowsThatAreEqualByChanceAllCount(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	for _, values := range []int{2, 3, 10, 40} {
		for _, n := range []int{20, 200, 1000} {
			rows := drawRows(r, n, values)
			for _, table := range [][]labels.Row{drawRows(r, 300, values), nil} {
				if used := countUsed(t, rows, table); used != n {
					t.Errorf("with a table of %d rows and %d values per feature, %d of %d rows count", len(table), values, used, n)
				}
			}
		}
	}
}

func TestRowsThatAreCoarserThanTheTableAllCount(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	rounded, partial := drawRows(r, 500, 3), drawRows(r, 500, 2)
	for i, row := range partial {
		delete(row.Features, "b")
		if i%4 > 0 {
			row.Features["a"] = ml.Number(0)
		}
	}
	for _, rows := range [][]labels.Row{rounded, partial} {
		if used := countUsed(t, rows, drawRows(r, 300, 40)); used != len(rows) {
			t.Errorf("%d of %d rows count", used, len(rows))
		}
	}
}
