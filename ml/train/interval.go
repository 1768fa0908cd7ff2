package train

import (
	"cmp"
	"math"

	"caucus/ml"
)

// ScoreInterval returns the 95% confidence interval of a model's accuracy, or of an MAE that this package has just
// measured. Otherwise it returns nil.
func ScoreInterval(m ml.Model) []float64 {
	card := m.Card()
	if card.Number == nil {
		return card.AccuracyInterval()
	}
	fitted, _ := m.(*Model)
	if fitted == nil || len(fitted.outOfFold.answers) == 0 {
		return nil
	}
	margin := 1.96 * fitted.errorSD / math.Sqrt(float64(cmp.Or(card.Tested, len(fitted.outOfFold.answers))))
	return []float64{max(0, card.Number.Error-margin), card.Number.Error + margin}
}
