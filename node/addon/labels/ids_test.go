package labels_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/labels"
)

// drawn returns a table of n rows whose feature has so many values.
func drawn(seed uint64, n, values int, label string) (rows []labels.Row) {
	random := rand.New(rand.NewPCG(seed, 0))
	for range n {
		rows = append(rows, row(random.IntN(values), label))
	}
	return rows
}

func countLabels(l *labels.Store) map[string]int {
	counts := map[string]int{}
	for _, r := range l.Rows() {
		counts[r.Label]++
	}
	return counts
}

func TestATableReplacesOnlyItsOwnEarlierRows(t *testing.T) {
	for _, values := range []int{4, 20, 200} {
		l, _ := open(t, t.TempDir())
		must.NoError(t, add(l, drawn(1, 50, values, "monday")), add(l, drawn(2, 50, values, "tuesday")), add(l, drawn(3, 50, values, "friday")))
		if got := countLabels(l); got["monday"] != 50 || got["tuesday"] != 50 || got["friday"] != 50 {
			t.Errorf("%d values: three tables leave %v", values, got)
		}
		must.NoError(t, add(l, drawn(2, 70, values, "corrected")), add(l, drawn(1, 50, values, "monday")))
		if got := countLabels(l); got["monday"] != 50 || got["tuesday"] != 0 || got["corrected"] != 70 || got["friday"] != 50 {
			t.Errorf("%d values: a longer and an equal table leave %v", values, got)
		}
	}
}

func TestATableInAnotherOrderReplacesItsRows(t *testing.T) {
	l, _ := open(t, t.TempDir())
	again := drawn(1, 100, 500, "corrected")
	slices.Reverse(again)
	must.NoError(t, add(l, drawn(1, 100, 500, "first")), add(l, again))
	if got := countLabels(l); got["first"] != 0 || got["corrected"] != 100 {
		t.Errorf("it has %v", got)
	}
}

func TestTablesWithFewDistinctRowsAreCountedOnce(t *testing.T) {
	a, b := drawn(1, 60, 30, "yes"), drawn(2, 60, 30, "yes")
	sorted := func(rows []labels.Row) []labels.Row {
		return slices.SortedFunc(slices.Values(rows), func(a, b labels.Row) int { return strings.Compare(a.Key(), b.Key()) })
	}
	for name, c := range map[string]struct {
		tables [][]labels.Row
		want   int
	}{
		"two, and then both in one": {[][]labels.Row{a, b, slices.Concat(a, b)}, 120},
		"one, and then sorted":      {[][]labels.Row{a, sorted(a)}, 60},
		"two sorted ones":           {[][]labels.Row{sorted(drawn(1, 60, 6, "yes")), sorted(drawn(2, 60, 6, "yes"))}, 120},
		"a small one twice":         {[][]labels.Row{a, b[:4], b[:4]}, 64},
	} {
		t.Run(name, func(t *testing.T) {
			l, _ := open(t, t.TempDir())
			for _, rows := range c.tables {
				must.NoError(t, add(l, rows))
			}
			if got := len(l.Rows()); got != c.want {
				t.Errorf("it has %d rows, want %d", got, c.want)
			}
		})
	}
}
