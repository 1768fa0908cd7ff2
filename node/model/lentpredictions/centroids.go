package lentpredictions

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/input"
)

// A teammate who trained on a different table knows the true label for none of the lent rows, and so could not detect
// swapped labels or a different unit. For that check, an answers file also has the model's prediction for the mean of each
// group (cluster) of its training rows. Any member could ask a running node for these anyway.

// AddCentroids asks the model about the mean of each group. s may be nil. It adds nothing if the model fails on such
// made-up rows, or has a rate limit.
func (w *Writer) AddCentroids(ctx context.Context, s *centroids.Set) {
	if s == nil || w.card.MaxRows > 0 {
		return
	}
	columns := s.ColumnsOf(w.card)
	means := input.Rows{Names: input.NamesOf(slices.Concat(columns, s.Same))}
	for group := range s.Rows {
		row := s.MeanRow(columns, group)
		for _, c := range s.Same {
			row = append(row, ml.Parse(c.Example()))
		}
		means.Values = append(means.Values, row)
	}
	predictions, err := w.model.Predict(ctx, means.For(w.card, input.NamesOf(w.card.Columns)))
	if err != nil {
		return
	}
	for _, p := range predictions {
		w.means = append(w.means, w.encode(p))
	}
}

// ByNearestCentroid returns an approximation of the lender's model, for validation. For each row, it finds the nearest group
// in s, and gives the lender's answer for that group's mean. It returns nil if the file has no answers for these
// groups.
func (m *Model) ByNearestCentroid(s *centroids.Set) ml.Model {
	if s == nil || len(m.means) == 0 || len(m.means) != len(s.Rows)*m.size {
		return nil
	}
	return nearestGroup{m, s}
}

type nearestGroup struct {
	answers *Model
	groups  *centroids.Set
}

func (n nearestGroup) Card() ml.Card { return n.answers.card }

func (nearestGroup) Properties() ml.Properties { return ml.Properties{InProcess: true, Fast: true} }

func (n nearestGroup) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	m, columns := n.answers, n.groups.ColumnsOf(n.Card())
	asked := input.Rows{Names: input.NamesOf(m.card.Columns), Values: rows}
	predictions := make([]ml.Prediction, len(rows))
	for i, row := range asked.For(ml.Card{Columns: columns}, input.NamesOf(columns)) {
		predictions[i] = m.decode(m.means[n.groups.Nearest(columns, row)*m.size:][keySize:m.size])
	}
	return predictions, nil
}
