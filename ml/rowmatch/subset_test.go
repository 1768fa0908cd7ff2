package rowmatch_test

import (
	"strings"
	"testing"

	"caucus/ml/rowmatch"
)

// sales returns n weekly rows of ten stores, from row first on. The last two columns depend on the year.
func sales(names string, year, first, n uint32) rowmatch.Version {
	v := rowmatch.Version{Names: strings.Fields(names), Cells: make([][]uint32, 4), Len: int(n)}
	for i := first; i < first+n; i++ {
		for j, cell := range []uint32{i % 10, 100 + i/10, 1000*year + i*7%101, 2000*year + i*3%53} {
			v.Cells[j] = append(v.Cells[j], cell)
		}
	}
	return v
}

func TestFindSubset(t *testing.T) {
	const names = "store week price visits"
	whole, imputed := sales(names, 1, 0, 300), sales(names, 1, 50, 200)
	imputed.Cells[2][0] = imputed.Cells[2][1]
	for name, c := range map[string]struct {
		part rowmatch.Version
		want int
	}{
		"unnamed":      {sales("a b c d", 1, 50, 200), 200},
		"imputed":      {imputed, 200},
		"later weeks":  {sales(names, 1, 300, 200), 0},
		"another year": {sales(names, 2, 50, 200), 0},
	} {
		if found := rowmatch.FindSubset(c.part, whole); len(found) != c.want || c.want > 0 && found[7] != 57 {
			t.Errorf("%s: found %d rows, want %d; row 7 is at %d", name, len(found), c.want, found[7])
		}
	}
}
