package ml_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/dataset"
)

func TestTotalRowsAreSkipped(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	var plain, below, above []string
	var all [2]int
	for group, size := range []int{6, 1, 9, 4} {
		var rows []string
		var sum [2]int
		for range size {
			a, b := 1+r.IntN(500), 100+r.IntN(9000)
			rows, sum = append(rows, fmt.Sprintf("g%d,2024,%d,%d", group, a, b)), [2]int{sum[0] + a, sum[1] + b}
		}
		all = [2]int{all[0] + sum[0], all[1] + sum[1]}
		total := []string{fmt.Sprintf("together,2024,%d,%d", sum[0], sum[1])}
		plain = append(plain, rows...)
		if size > 1 { // one row is its own total
			below, above = slices.Concat(below, rows, total), slices.Concat(above, total, rows)
		} else {
			below, above = slices.Concat(below, rows, rows), slices.Concat(above, rows, rows)
		}
	}
	grand := []string{fmt.Sprintf("all,2024,%d,%d", all[0], all[1])}
	for name, rows := range map[string][]string{
		"": plain, "last": slices.Concat(plain, grand), "first": slices.Concat(grand, plain),
		"below groups": below, "above groups": above, "both": slices.Concat(below, grand),
		"of totals, too": slices.Concat(below, []string{fmt.Sprintf("all,2024,%d,%d", 2*all[0], 2*all[1])}),
		"with commas":    slices.Concat(plain, []string{fmt.Sprintf("all,2024,%q,%q", ml.Thousands(fmt.Sprint(all[0])), ml.Thousands(fmt.Sprint(all[1])))}),
	} {
		table := read(t, "group,year,a,b\n"+strings.Join(rows, "\n"), dataset.Options{})
		if table.Len() != len(plain) || hasNote(table, "totals of other rows") != (name != "") {
			t.Errorf("totals %s: %d rows, %q", name, table.Len(), table.Notes)
		}
	}
}

func TestRowsThatSumByChanceAreKept(t *testing.T) {
	for seed := range 200 {
		r, rows := rand.New(rand.NewPCG(uint64(seed), 0)), 20+seed%30
		file := madeUp("a,b,label", rows, func(int, *rand.Rand) string { return fmt.Sprint(r.IntN(4), ",", r.IntN(3), ",", r.IntN(2)) })
		if table := read(t, file, dataset.Options{}); table.Len() != rows {
			t.Errorf("seed %d: %q", seed, table.Notes)
		}
	}
}

func TestRowNumbersWithGapsAreNotFeatures(t *testing.T) {
	sample := rand.New(rand.NewPCG(1, 2)).Perm(4000)[:300]
	sorted := slices.Sorted(slices.Values(sample))
	for _, test := range []struct {
		name string
		cell func(i int) int
		kept bool
	}{
		{"rising", func(i int) int { return sorted[i] }, false},
		{"shuffled", func(i int) int { return sample[i] }, false},
		{"order no", func(i int) int { return 70_000 + sorted[i] }, false},
		{"year", func(i int) int { return 1700 + i }, true},
		{"minute", func(i int) int { return 5 * i }, true},
		{"area", func(i int) int { return 900 + sorted[i] }, true},
		{"people", func(i int) int { return sorted[i] * sorted[i] }, true},
	} {
		table := read(t, madeUp(test.name+",x,label", 300, func(i int, r *rand.Rand) string {
			return fmt.Sprintf("%d,%.2f,%d", test.cell(i), r.Float64(), r.IntN(2))
		}), dataset.Options{})
		if kept := len(table.Columns) == 2; kept != test.kept {
			t.Errorf("%s: kept is %t", test.name, kept)
		}
	}
}

func TestNotesNameTheCause(t *testing.T) {
	either := func(i int, rare string, usual any) string { return fmt.Sprint([]any{usual, rare}[i%6/5]) }
	for _, test := range []struct {
		names, label, want string
		line               line
	}{
		{"zinc,y", "y", `"ND". They are treated as missing. If that means below the detection limit`, func(i int, r *rand.Rand) string {
			return either(i, "ND", 1+r.Float64()) + fmt.Sprint(",", i%2)
		}},
		{"x,mood", "mood", "If -99 means missing", func(i int, r *rand.Rand) string { return fmt.Sprint(r.Float64(), ",", either(i, "-99", 1+i%5)) }},
		{"age,pulse,ill", "ill", "merge them into one)", func(i int, r *rand.Rand) string {
			return []string{fmt.Sprint(r.IntN(90), ",,"), fmt.Sprint(",", r.IntN(90), ",", r.IntN(2))}[i%2]
		}},
		{"x,ill,visit_complete", "", "The target is ill", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%2, ",", min(i%7, 2)) }},
		{"x,ill,Visit Complete", "", "The target is ill", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%2, ",0") }},
		{"x,ill,Complete?", "", "The target is ill", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%2, ",Complete") }},
		{"x,y,booking_complete", "", "The target is booking_complete", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%3, ",", i%2) }},
		{"x,thirsty,_status,_index", "", "The target is thirsty", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%2, ",sent,", i+1) }},
		{"x,kind_id", "", "The target is kind_id", func(i int, r *rand.Rand) string { return fmt.Sprint(r.IntN(9), ",", i%3) }},
		{"x,mould,rust", "mould,rust", "a node predicts one target", func(i int, _ *rand.Rand) string { return fmt.Sprint(i%7, ",", i%2, ",", i%3) }},
	} {
		table, err := dataset.Read(strings.NewReader(madeUp(test.names, 60, test.line)), dataset.Options{Label: test.label})
		if err != nil && !strings.Contains(err.Error(), test.want) || err == nil && !hasNote(table, test.want) {
			t.Errorf("%s: nothing says %q: %v %+v", test.names, test.want, err, table)
		}
	}
}

func TestATimeIsNoDate(t *testing.T) {
	table := read(t, madeUp("at,y", 30, func(i int, _ *rand.Rand) string { return fmt.Sprintf("10:%02d,%d", i, i%2) }), dataset.Options{Label: "y"})
	if reported := fmt.Sprint(table.Notes, (&ml.Checker{Column: &table.Columns[0]}).Check(ml.Text("soon"))); strings.Contains(strings.ToLower(reported), "date") {
		t.Error(reported)
	}
}
