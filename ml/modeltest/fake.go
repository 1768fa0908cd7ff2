package modeltest

import (
	"context"
	"slices"

	"caucus/ml"
)

// A PredictFunc has the signature of [ml.Model.Predict].
type PredictFunc func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error)

// Fake returns a model with this card and this Predict method. It declares no [ml.Properties] and implements no
// optional interface, so a node gives it the strictest treatment.
func Fake(card ml.Card, predict PredictFunc) ml.Model {
	return &fake{card: card, predict: predict}
}

type fake struct {
	card    ml.Card
	predict PredictFunc
}

func (f *fake) Card() ml.Card { return f.card }

func (f *fake) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	return f.predict(ctx, rows)
}

// Always gives every row the same prediction. It ignores the context.
func Always(prediction ml.Prediction) PredictFunc {
	return PerRow(func(ml.Row) ml.Prediction {
		own := prediction
		own.Probabilities = slices.Clone(prediction.Probabilities)
		return own
	})
}

// PerRow calls predict for each row. It ignores the context.
func PerRow(predict func(ml.Row) ml.Prediction) PredictFunc {
	return func(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
		predictions := make([]ml.Prediction, len(rows))
		for i, row := range rows {
			predictions[i] = predict(row)
		}
		return predictions, nil
	}
}

// Before returns a [Fake] with the current card of m. Its Predict calls hook, and then m, unless hook returns an error.
// It inherits neither the properties nor the optional interfaces of m.
func Before(m ml.Model, hook func(ctx context.Context, rows []ml.Row) error) ml.Model {
	return Fake(m.Card(), func(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
		if err := hook(ctx, rows); err != nil {
			return nil, err
		}
		return m.Predict(ctx, rows)
	})
}
