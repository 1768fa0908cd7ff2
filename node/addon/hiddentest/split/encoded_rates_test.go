//go:build bench

package split

import (
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"caucus/ml"
)

// asArray returns rows as a float32 array has them: without column names, with codes for categories, and 0 for missing values.
// It leaves out the last column, which is the target.
func asArray(s *textTable) TrainingRows {
	var names []string
	for j := range len(s.names) - 1 {
		names = append(names, "feature"+strconv.Itoa(j))
	}
	codes := map[string]float64{"": 0}
	return NewTrainingRows(names, len(s.rows), func(i int) (row ml.Row) {
		for j := range names {
			cell := s.cell(i, j)
			x, err := strconv.ParseFloat(cell, 32)
			if _, isKnown := codes[cell]; err != nil && !isKnown {
				codes[cell] = float64(len(codes))
			}
			row = append(row, ml.Number(x+codes[cell]))
		}
		return row
	})
}

// TestEncodedRates measures on the tables that match $CAUCUS_TABLES how often hidden rows are found, rightly and wrongly.
func TestEncodedRates(t *testing.T) {
	paths, _ := filepath.Glob(os.Getenv("CAUCUS_TABLES"))
	if paths == nil {
		t.Skip("set CAUCUS_TABLES to a pattern, such as tables/*.csv")
	}
	random, found, runs := rand.New(rand.NewPCG(1, 2)), map[string]int{}, 0
	for _, path := range paths {
		all := rereadTextTable(path, "")
		for _, n := range []int{100, 300, 1000} {
			n, order := min(n, len(all.rows)/2), random.Perm(len(all.rows))
			own, fresh := all.pick(order[:n]), all.pick(order[n:min(4*n, len(order))])
			known := recordOf(own, nil)
			for i := range 3 * n / 10 {
				known.Rows[i].Side = hidden
			}
			handsOut := State{Tables: []*record{known}, File: path}
			tests := State{Tests: []SavedTest{{Cells: known, Source: filepath.Base(path), Rows: n}}}
			for name, rows := range map[string]int{
				"leak: 80% of the table":       handsOut.CountHidden(asArray(own.pick(random.Perm(n)[:8*n/10]))),
				"leak: superset of the test":   tests.CountInTest(asArray(all.pick(order[:2*n])), path),
				"honest: handed-out rows":      handsOut.CountHidden(asArray(all.pick(order[3*n/10 : n]))),
				"honest: other rows":           handsOut.CountHidden(asArray(fresh)),
				"honest: split, as array":      tests.CountInTest(asArray(fresh), path),
				"honest: split, as in a table": tests.CountInTest(TrainingRows{cells: recordOf(fresh, nil), text: fresh}, path),
			} {
				found[name] += min(rows, 1)
				if (rows > 0) != (name[0] == 'l') {
					t.Logf("%s, %d rows, %s: %d", filepath.Base(path), n, name, rows)
				}
			}
			runs++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(found)) {
		t.Logf("%s: %d of %d", name, found[name], runs)
	}
}
