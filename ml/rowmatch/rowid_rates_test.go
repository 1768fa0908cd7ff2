//go:build bench

package rowmatch_test

import (
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/ml/train"
)

type rates map[string][2]int // how often something happened, and how often it was tried

func (r rates) add(name string, happened bool) {
	counts := r[name]
	if counts[1]++; happened {
		counts[0]++
	}
	r[name] = counts
}

// TestIDRates prints how often tables with equal ids are told apart. CAUCUS_TABLES is a pattern for files with the target
// column "answer", and .number. in their name for regression.
func TestIDRates(t *testing.T) {
	paths, _ := filepath.Glob(os.Getenv("CAUCUS_TABLES"))
	if paths == nil {
		t.Skip("set CAUCUS_TABLES")
	}
	r := rates{}
	for _, path := range paths {
		o := dataset.Options{Label: "answer", As: dataset.Classification}
		if strings.Contains(path, ".number.") {
			o.As = dataset.Regression
		}
		d, err := dataset.Open(path, o)
		must.NoError(t, err)
		model, err := train.New(t.Context(), d, train.Options{Kind: "linear"})
		must.NoError(t, err)
		for seed := range uint64(10) {
			order := rand.New(rand.NewPCG(seed, 0)).Perm(d.Len())
			a, b := order[:d.Len()/2], order[d.Len()/2:]
			r.addSketches(d, a, b)
			r.addAssociations(t, d, model, a, b)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(r)) {
		t.Logf("%-45s %d of %d", name, r[name][0], r[name][1])
	}
}

// addSketches numbers two halves of a table from 0, and compares the first with the second and with parts of itself.
func (r rates) addSketches(d *dataset.Dataset, a, b []int) {
	sketch := func(rows []int, deleteOneIn int) rowmatch.Sketch {
		part := *d
		part.IDs = make([]string, d.Len())
		for id, row := range rows {
			if id%deleteOneIn != 1 {
				part.IDs[row] = strconv.Itoa(id)
			}
		}
		return part.Sketch(0)
	}
	whole := sketch(a, 1)
	r.add("training tables match: 1% deleted", whole.Matches(sketch(a, 100)))
	r.add("training tables match: 10% deleted", whole.Matches(sketch(a, 10)))
	r.add("training tables match: 20% deleted", whole.Matches(sketch(a, 5)))
	r.add("training tables match: other half", whole.Matches(sketch(b, 1)))
	r.add("training tables match: other half, file order", sketch(slices.Sorted(slices.Values(a)), 1).Matches(sketch(slices.Sorted(slices.Values(b)), 1)))
}

// addAssociations lends the predictions for one half, and asks about rows of each half under the same ids.
func (r rates) addAssociations(t *testing.T, d *dataset.Dataset, model ml.Model, a, b []int) {
	var rows []ml.Row
	for i := range d.Len() {
		rows = append(rows, d.Row(i))
	}
	lent, others, card := table.Pick(rows, a), table.Pick(rows, b), model.Card().Redacted(0)
	predictions, err := model.Predict(t.Context(), lent)
	must.NoError(t, err)
	var columns []int
	for j := range card.Columns {
		columns = append(columns, j)
	}
	association := rowmatch.NewAssociation(card, columns, lent, predictions)
	for name, n := range map[string]int{"30": 30, "100": 100, "all": len(lent)} {
		r.add("lent rows rejected: "+name, association.Rejects(card, lent[:n], predictions[:n]))
		r.add("other rows rejected: "+name, association.Rejects(card, others[:n], predictions[:n]))
	}
}
