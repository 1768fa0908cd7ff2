package ml_test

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

// A baseline that is worse than Auto would make honest teammates look like leakage.
func TestTheBaselineIsAsGoodAsAutoWhereALinearModelFails(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	text := "a,b,product\n"
	for range 300 {
		a, b := random.NormFloat64(), random.NormFloat64()
		text += fmt.Sprintf("%.3f,%.3f,%.3f\n", a, b, a*b)
	}
	table, err := dataset.Read(strings.NewReader(text), dataset.Options{Label: "product"})
	must.NoError(t, err)
	meanError := func(m *train.Model) (mean float64) {
		unseen, err := train.CrossValPredict(t.Context(), table, m, nil)
		must.NoError(t, err)
		for k, row := range unseen.Rows {
			mean += math.Abs(unseen.Answers[k].Number-table.Numbers[row]) / float64(len(unseen.Rows))
		}
		return mean
	}
	if baseline, auto := meanError(nil), meanError(fitted(t, table, train.Auto)); baseline > 1.05*auto {
		t.Errorf("the baseline's MAE is %.3f, and that of auto %.3f", baseline, auto)
	}
}
