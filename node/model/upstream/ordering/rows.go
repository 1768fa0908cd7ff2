package ordering

import (
	"math"
	"math/rand/v2"

	"caucus/ml"
	"caucus/ml/centroids"
)

// SyntheticRows returns n random rows near the cluster means or, if groups is nil, near the card's typical values.
func SyntheticRows(card ml.Card, groups *centroids.Set, n int) []ml.Row {
	random := rand.New(rand.NewPCG(1, 2))
	rows := make([]ml.Row, n)
	for i := range rows {
		rows[i] = make(ml.Row, len(card.Columns))
		if groups != nil && groups.Columns == nil && len(groups.Means) > 0 {
			rows[i] = groups.MeanRow(card.Columns, random.IntN(len(groups.Means)))
		}
		for j, c := range card.Columns {
			if c.Text {
				continue
			}
			x, ok := rows[i][j].Number()
			if c.Date != "" {
				x, ok = c.Read(rows[i][j])
			}
			step := random.Float64() * random.Float64() / 2
			if !ok {
				x = c.Typical
				step *= 2
			}
			x += step * ([]float64{c.Min, c.Max}[random.IntN(2)] - x)
			if c.Min == math.Round(c.Min) && c.Max == math.Round(c.Max) && c.Typical == math.Round(c.Typical) {
				x = math.Round(x)
			}
			rows[i][j] = ml.Number(x)
			if c.Date != "" {
				rows[i][j] = c.DateValue(x)
			}
		}
	}
	return rows
}
