package fit

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/models"
)

// UnseenAnswers returns what m would say about rows of t if it had not seen them. These are all rows of a small
// table, and a fair sample of at most 6,000 of a large one. Probabilities are in the order of t.Labels.
// For a model that is not of one of our kinds, Auto stands in.
func UnseenAnswers(ctx context.Context, t *dataset.Table, m ml.Model) (rows []int, answers []ml.Prediction, err error) {
	h, c, err := unseenBy(ctx, t, m)
	if err != nil {
		return nil, nil, err
	}
	for _, a := range h.answers {
		if t.Numbers != nil {
			answers = append(answers, ml.Prediction{Number: a[0]})
			continue
		}
		p := make([]float64, len(a))
		c.apply(p, a)
		answers = append(answers, ml.Prediction{Label: mostLikely(p), Probabilities: p})
	}
	return slices.Clone(h.rows), answers, nil
}

// unseenBy returns the answers that New has kept. Without them, it fits models on a sample of the table.
func unseenBy(ctx context.Context, t *dataset.Table, m ml.Model) (h heldOut, c calibration, err error) {
	f, ours := m.(*Model)
	if ours && f.table.Value() == t && f.unseen.rows != nil {
		return f.unseen, f.calibration, nil
	}
	sample := sampleOf(t.Len(), 5*enoughRows)
	d := encode(ml.NewEncoder(t.Columns), t, sample)
	switch {
	case d.Labels == 1:
		h.rows, c = sampleOf(len(sample), enoughRows), calibration{Power: 1}
		h.answers = slices.Repeat([][]float64{{1}}, len(h.rows))
	case ours && f.card.Kind != Auto && len(f.card.Labels) == d.Labels:
		c = f.calibration
		h, err = crossValidate(ctx, d, newFolds(d, 0), func(d models.Data) (*withWords, error) {
			return fitClassifier(ctx, f.card.Kind, d, models.Options{Params: f.params})
		})
	default:
		if h, err = newContest(d, models.Options{}).run(ctx); err == nil && d.Labels > 0 {
			c = calibrateGently(h.answers, pick(d.Y, h.rows))
		}
	}
	h.rows = pick(sample, h.rows)
	return h, c, err
}
