//go:build full

package algorithms_test

import (
	"encoding/json"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"caucus/internal/must"
	"caucus/ml/algorithms"
)

// TestCorruptModelIsRejectedOrStillPredicts changes one number of a file after the other. Load must refuse the file, or
// return a model that answers.
func TestCorruptModelIsRejectedOrStillPredicts(t *testing.T) {
	for kind, small := range map[string]map[string]float64{
		"svm": nil, "tree": nil, "bayes": nil, "knn": nil, "randforest": {"n_estimators": 2}, "boost": {"max_iter": 2},
		"linear": {"n_knots": 2},
	} {
		damageModel(t, kind, small, made(60, 0.5))
		if kind != "bayes" {
			damageModel(t, kind, small, houses(60, 1))
		}
	}
}

func damageModel(t *testing.T, kind string, small map[string]float64, d algorithms.Data) {
	m, err := algorithms.Fit(t.Context(), kind, d, algorithms.Options{Params: small})
	must.NoError(t, err)
	saved, _ := json.Marshal(m)
	var file any
	must.NoError(t, json.Unmarshal(saved, &file))
	refused := 0
	damage(&file, rand.New(rand.NewPCG(1, 1)), func() {
		b, _ := json.Marshal(file)
		m, err := algorithms.Load(kind, b)
		if err != nil {
			refused++
			return
		}
		columns, labels := m.Size()
		if columns != 3 {
			return
		}
		for _, p := range m.Predict(d.X, nil) {
			if len(p) != max(1, labels) || math.IsNaN(p[0]) || math.IsInf(p[0], 0) || labels > 0 && (p[0] < 0 || p[0] > 1) {
				t.Fatalf("%s answers %v after reading %.2000s", kind, p, b)
			}
		}
	})
	if refused < 50 {
		t.Errorf("%s refused only %d damaged files", kind, refused)
	}
}

// damage calls try for each change of v, and then undoes it. Of long lists, it changes only some.
func damage(v *any, random *rand.Rand, try func()) {
	old := *v
	defer func() { *v = old }()
	for _, other := range []any{-1, 0, 1, 300, 2_000_000_000, 1e308, nil, []any{}} {
		*v = other
		try()
	}
	*v = old
	switch old := old.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(old)) {
			part := old[name]
			damage(&part, random, func() { now := old[name]; old[name] = part; try(); old[name] = now })
		}
	case []any:
		for range min(len(old), 4) {
			damage(&old[random.IntN(len(old))], random, try)
		}
	}
}
