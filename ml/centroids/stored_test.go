package centroids_test

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	_ "caucus/ml/tablefile/xlsxfile"
)

// A pack, or a model that was lent without a table digest, has only its centroids to show that it has the user's table.
func TestStoredCentroidsMatchTheirTable(t *testing.T) {
	for _, c := range []struct {
		release, file, target string
		drop                  []string
		kind                  string // of the model that was trained on the file
		minRows               int
	}{
		{"0.2.0", "parcels.csv", "depot", []string{"price"}, "randforest", 5},
		{"0.3.0", "rides.xlsx", "zone", []string{"fare"}, "linear", 5},
		{"0.4.0", "bread.csv", "shape", []string{"minutes"}, "linear", 6},
		{"0.5.0", "tea.csv", "taste", []string{"taster", "minutes"}, "linear", 6},
		{"0.6.0", "hives.csv", "queen", []string{"keeper", "frames"}, "linear", 6},
	} {
		t.Run(c.release, func(t *testing.T) {
			dir := filepath.Join("../../tests/testdata", c.release)
			table, err := dataset.Open(filepath.Join(dir, c.file), dataset.Options{Label: c.target, Drop: c.drop})
			must.NoError(t, err)
			own := centroids.FromDataset(table, c.minRows, ml.Card{Columns: table.Columns})
			stored := storedSet(t, filepath.Join(dir, "state/nodes/ana/cards.json"), c.kind)
			if !own.SameTable(stored) || !stored.SameTable(own) {
				t.Errorf("%+v does not match %+v", stored, own)
			}
		})
	}
}

// The means are what those releases compute for the table.
func TestStoredCentroidsMatchTableWithSparseColumn(t *testing.T) {
	for name, c := range map[string]struct{ ward, means string }{
		"0.4.0":                      {"south", "[[0.5,0.345,1,0],[0.538,0.786,1,0],[0.232,0.839,0,1],[0.732,0.792,0,1]]"},
		"0.4.0 with a rare category": {"attic", "[[0.232,0.839,0,0.833],[0.5,0.345,1,0],[0.538,0.786,1,0],[0.732,0.792,0,1]]"},
		"0.5.0 with a rare category": {"attic", "[[0.232,0.786,0,0.833],[0.5,0.786,1,0],[0.538,0.786,1,0],[0.732,0.786,0,1]]"},
	} {
		t.Run(name, func(t *testing.T) {
			csv := "age,dose,ward,label\n"
			for i := range 24 {
				dose, ward := "", []string{"north", "south"}[i%2]
				if i%3 == 0 {
					dose = fmt.Sprintf("%d.5", 10+i*7%40)
				}
				if i == 5 {
					ward = c.ward
				}
				csv += fmt.Sprintf("%d.5,%s,%s,%t\n", 20+i*13%61, dose, ward, i%4 < 2)
			}
			table := read(t, csv, dataset.Options{})
			stored := &centroids.Set{Rows: []int{6, 6, 6, 6}}
			must.NoError(t, json.Unmarshal([]byte(c.means), &stored.Means))
			if own := centroids.FromDataset(table, 5, ml.Card{Columns: table.Columns}); !own.SameTable(stored) {
				t.Errorf("%v does not match %v", stored.Means, own.Means)
			}
		})
	}
}

func storedSet(t *testing.T, file, kind string) *centroids.Set {
	t.Helper()
	text, err := os.ReadFile(file)
	must.NoError(t, err)
	var cards map[string]struct {
		Card struct {
			Kind    string
			Summary *centroids.Set
		}
	}
	must.NoError(t, json.Unmarshal(text, &cards))
	for _, saved := range cards {
		if saved.Card.Kind == kind {
			return saved.Card.Summary
		}
	}
	t.Fatalf("%s has no %s model", file, kind)
	return nil
}
