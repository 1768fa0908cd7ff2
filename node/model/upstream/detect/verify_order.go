package detect

import (
	"context"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/ordering"
	"caucus/node/model/upstream/wire"
)

const (
	minTrialRows = 20
	goodFit      = 0.8 // with this correlation between predictions and target, no other order is tried
)

// verifyOrder checks the columns that are sent by position. It searches for a better order on one half of some training rows,
// and tests it on the other half: for a weak model, the best of many orders is often better by chance.
func (p *probe) verifyOrder(ctx context.Context) (ordering.Verdict, []ml.Column) {
	movable := p.byPosition()
	if len(movable) < 2 {
		return ordering.Untried, nil
	}
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	m := trialModel{detected: &p.Detected, app: p.app, onBusy: stop}
	n, _ := ordering.Budget(m)
	all := p.known.Training.trainingTrial(m.Card(), n)
	if len(all.Rows) < minTrialRows {
		return ordering.Untried, nil
	}
	search, holdout := all.Halves()
	given := ordering.Indexes(p.width)
	fit := search.Correlation(ctx, m, given)
	if fit >= goodFit && naming.IsNumbered(p.Columns) {
		return ordering.Right, nil
	}
	better := search.Improve(ctx, m, fit, movable, ordering.Common(all.Card.Columns, movable))
	holdoutFit := holdout.Correlation(ctx, m, given)
	if better != nil && ctx.Err() == nil {
		betterFit := holdout.Correlation(ctx, m, better)
		if ordering.IsGain(holdoutFit, betterFit, len(holdout.Rows)) {
			return ordering.Wrong, table.Pick(all.Card.Columns, better)
		}
	}
	fit = (fit + holdoutFit) / 2
	best := slices.MaxFunc(all.Card.Columns, func(a, b ml.Column) int { return a.Tells - b.Tells })
	columnFit := math.Sqrt(float64(best.Tells) / 100)
	switch {
	case ctx.Err() != nil:
		return ordering.Untried, nil
	case fit < columnFit/2 && ordering.IsGain(fit, columnFit, len(all.Rows)) && !p.known.Training.isImbalanced():
		return ordering.Wrong, nil
	case fit < ordering.ClearGain:
		return ordering.Unsure, nil
	}
	return ordering.Right, nil
}

// A trialModel is an app as an ml.Model, for the check of its order. That must end at the app's rate limit, where the
// missing votes would look like a bad fit.
type trialModel struct {
	detected *Detected
	app      App
	onBusy   func()
}

func (m trialModel) Card() ml.Card { return m.detected.Card() }

func (m trialModel) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx = wire.WithRateLimitWaitIfTime(ctx, len(rows))
	ignoreNoRoute := func() {} // a wrong order may cause it
	votes, err := m.detected.Predict(ctx, m.app, rows, ignoreNoRoute)
	if slices.ContainsFunc(votes, func(vote ml.Prediction) bool { return vote.IsBusy }) {
		m.onBusy()
	}
	return votes, err
}
