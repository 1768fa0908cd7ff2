package collect

import (
	"context"
	"errors"
	"time"

	"caucus/ml"
	"caucus/node/team"
)

// probeRows is the size of the first request to a slow model, which shows its pace.
const probeRows = 5

// Limits bound the requests to a member.
type Limits struct {
	Timeout    time.Duration // of each request; extended if the slowest voter needs longer for its rows
	BatchCells int           // approximate size of a request, in rows x columns; 0 sends all rows in one request
	Budget     time.Duration // a slow model gets no further request after this time; 0 means no limit
}

// Ask returns m's prediction for each row. With an error, it returns those for the first rows, as far as it got.
//
// Requests are as large as the limits allow, since a member needs many rows to tell its training rows from chance
// matches. Only an external model that has missed the timeout gets smaller ones.
func Ask(ctx context.Context, v *team.View, m *team.Member, rows []ml.Row, limits Limits) ([]ml.Prediction, error) {
	pace := m.ValidationPace()
	wasSlow := pace.IsSlow()
	start := time.Now()
	all, err := askInBatches(ctx, v, m, rows, limits, wasSlow)
	if err == nil && len(rows) > probeRows && time.Since(start) < limits.Timeout/10 {
		pace.SetSlow(false)
	}
	hasTimedOut := errors.Is(err, context.DeadlineExceeded) && ctx.Err() == nil
	canShrink := !wasSlow && len(rows)-len(all) > probeRows
	if !hasTimedOut || !canShrink || m.IsBuiltIn() {
		return all, err
	}
	pace.SetSlow(true)
	if m.MaxRows > 0 { // its quota is used up for now
		return all, err
	}
	rest, err := askInBatches(ctx, v, m, rows[len(all):], limits, true)
	return append(all, rest...), err
}

// askInBatches sends the rows in order. If isSlow is set, it sizes each request to take a third of the timeout.
func askInBatches(
	ctx context.Context, v *team.View, m *team.Member, rows []ml.Row, limits Limits, isSlow bool,
) (all []ml.Prediction, _ error) {
	start := time.Now()
	for len(all) < len(rows) {
		size := len(rows) - len(all)
		if limits.BatchCells > 0 {
			size = min(size, 1+limits.BatchCells/max(1, len(m.Columns)))
		}
		switch elapsed := time.Since(start); {
		case !isSlow:
		case len(all) == 0:
			size = min(size, probeRows)
		case limits.Budget > 0 && elapsed >= limits.Budget:
			return all, context.DeadlineExceeded
		default:
			perRow := max(elapsed/time.Duration(len(all)), time.Microsecond)
			size = min(size, max(probeRows, int(limits.Timeout/3/perRow)))
		}
		predictions, err := m.OutOfFold().Predict(ctx, rows[len(all):][:size], max(limits.Timeout, v.Timeout(size)))
		if err != nil {
			return all, err
		}
		all = append(all, predictions...)
	}
	return all, nil
}
