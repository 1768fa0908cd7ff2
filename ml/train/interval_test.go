package train_test

import (
	"fmt"
	"math"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/ml/train"
)

func TestScoreIntervalCoversTheTrueMAE(t *testing.T) {
	const tables, rows = 200, 200
	trueMAE := math.Sqrt(2 / math.Pi) // of standard normal noise
	random := rand.New(rand.NewPCG(1, 2))
	covered := 0
	for range tables {
		var csv strings.Builder
		csv.WriteString("x,y\n")
		for range rows {
			x := 10 * random.Float64()
			fmt.Fprintf(&csv, "%.4f,%.4f\n", x, 3*x+random.NormFloat64())
		}
		table, err := dataset.Read(strings.NewReader(csv.String()), dataset.Options{Label: "y"})
		must.NoError(t, err)
		model, err := train.New(t.Context(), table, train.Options{Kind: "linear"})
		must.NoError(t, err)
		if interval := train.ScoreInterval(model); interval[0] <= trueMAE && trueMAE <= interval[1] {
			covered++
		}
	}
	if covered < 180 || covered > 198 {
		t.Errorf("a 95%% interval covers the true MAE for %d of %d tables", covered, tables)
	}
}
