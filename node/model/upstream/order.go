package upstream

import (
	"context"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
)

// This file checks whether a model without column names expects its columns in the same order as a teammate's model.

const provenFit = 0.9 // the correlation with the true Iris classes; allows two errors in 30 rows

// compare checks m's column order by comparing its predictions with mate's on synthetic rows. No real row is sent.
func compare(ctx context.Context, m ml.Model, mate Teammate) ordering.Verdict {
	if mate.Predict == nil || mate.Card.MaxRows > 0 { // don't spend the quota of a rate-limited or paid model
		return ordering.Unsure
	}
	rows, _ := ordering.Budget(m)
	t := ordering.Trial{Card: mate.Card, Rows: ordering.SyntheticRows(mate.Card, mate.Groups, rows)}
	var err error
	if t.Answers, err = mate.Predict(ctx, t.Rows); err != nil || len(t.Answers) != len(t.Rows) {
		return ordering.Untried
	}
	switch baseline, better := t.BetterOrder(ctx, m); {
	case ctx.Err() != nil:
		return ordering.Untried
	case better != nil:
		return ordering.Wrong
	case baseline < ordering.MinCorrelation:
		return ordering.Unsure
	}
	return ordering.Right
}

// asIris gives a model with four unnamed columns the Iris names in their standard order, and checks that order. It returns
// nil if the team or the model does not predict Iris.
func asIris(ctx context.Context, own ml.Nameless, team ml.Card) (ml.Model, ordering.Verdict) {
	if columns := own.Card().Columns; !team.IsIris() || len(columns) != 4 || !naming.IsNumbered(columns) {
		return nil, ordering.Untried
	}
	iris := dataset.Iris()
	t := ordering.Trial{Card: ml.Card{Target: iris.Target, Labels: iris.Labels, Columns: iris.Columns}}
	named := own.Named(t.Card)
	if !named.Card().Canonical().IsIris() {
		return nil, ordering.Untried
	}
	for i := 0; i < iris.Len(); i += 5 {
		t.Rows = append(t.Rows, iris.Row(i))
		t.Answers = append(t.Answers, ml.Prediction{Label: iris.Y[i]})
	}
	// Skip the check for a model that knows only some of the Iris species, since it is often wrong in any column order. Skip
	// it for a remote model too, since tunnels limit the number of requests.
	if c := named.Card(); len(c.Labels) == len(iris.Labels) && c.Asks == "" && isPositional(ctx, named) {
		switch fit, better := t.BetterOrder(ctx, named); {
		case better != nil || ctx.Err() != nil:
			return named, ordering.Wrong
		case fit >= provenFit:
			return named, ordering.Proven
		}
	}
	return named, ordering.Right
}
