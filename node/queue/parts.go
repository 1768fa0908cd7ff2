package queue

import (
	"cmp"
	"context"
	"time"

	"caucus/ml"
)

// A call cannot be interrupted, so a large request to a row-wise model is split, and others are served between its
// parts.
const (
	partTime   = 250 * time.Millisecond // what the rows of a part may add to the duration of a call
	partGrowth = 16                     // a part has at most so many times the rows of an earlier call
)

// predictInParts is predictWhole, in several turns if the model allows that.
func (q *Queue) predictInParts(ctx context.Context, model ml.Model, rows []ml.Row) ([]ml.Prediction, error) {
	if len(rows) <= partGrowth || q.partSize(model, len(rows)) == len(rows) {
		return q.predictWhole(ctx, model, rows)
	}
	predictions := make([]ml.Prediction, 0, len(rows))
	for len(predictions) < len(rows) {
		part, err := q.predictPart(ctx, model, rows[len(predictions):])
		if err != nil {
			return nil, err
		}
		if IsGuest(ctx) && len(predictions) == 0 { // shedding it later would waste the finished parts
			ctx = AsPatientGuest(ctx)
		}
		predictions = append(predictions, part...)
	}
	return predictions, nil
}

// predictPart predicts the first of the rows. Parts take turns to enter the queue, so that a single row waits for only
// one of them. Those of guests need not, since they go last and can be shed.
func (q *Queue) predictPart(ctx context.Context, model ml.Model, rows []ml.Row) ([]ml.Prediction, error) {
	if !IsGuest(ctx) {
		select {
		case q.partTurn <- struct{}{}:
			defer func() { <-q.partTurn }()
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	return q.predictWhole(ctx, model, rows[:q.partSize(model, len(rows))])
}

// partSize returns how many of so many rows the next call may have.
func (q *Queue) partSize(model ml.Model, rows int) int {
	if p := ml.PropertiesOf(model); !p.RowWise {
		return min(rows, cmp.Or(p.RowsPerCall, rows))
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	return min(rows, max(1, q.pace.partRows))
}

// resizeParts follows a call. The cost of a call as such is known from one with a single row, so the first part has
// one. If that cost exceeds partTime, the rows may take as long again.
func (p *pace) resizeParts(rows int, took time.Duration) {
	if p.partRows == 0 && rows > 1 {
		return
	}
	factor := float64(max(partTime, p.oneRow)) / float64(max(1, took-p.oneRow))
	fitting := max(1, int(float64(rows)*min(factor, partGrowth)))
	switch {
	case factor < 1, p.partRows <= 1:
		p.partRows = fitting
	case rows > 1:
		p.partRows = max(p.partRows, fitting)
	}
}
