package upstream

import (
	"context"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/detect"
	"caucus/node/model/upstream/wire"
)

// WaitOutRateLimits returns a context in which all requests wait for a minute if a server replies with 429, and say so.
// Without it, only Predict waits that long, and only if its deadline is far away.
func WaitOutRateLimits(ctx context.Context, say func(format string, args ...any)) context.Context {
	return wire.WithRateLimitWait(ctx, func(host string) {
		say("%s is busy or over its rate limit. Waiting for up to a minute ...", host)
	})
}

// Predict asks the server about each row.
func (s *Server) Predict(ctx context.Context, rows []ml.Row) (predictions []ml.Prediction, err error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	defer func() {
		s.recordError(ctx, err)
		err = s.known.Stated.Secrets.RedactError(wire.ErrorFor(ctx, err))
	}()
	if len(rows) == 0 {
		return nil, nil
	}
	ctx = wire.WithRateLimitWaitIfTime(ctx, len(rows))
	found, err := s.awaitDetection(ctx, rows[0])
	if no := wire.AsRefusal(err); no != nil && no.Busy && wire.WaitsOutRateLimit(ctx) {
		found, err = s.awaitDetection(ctx, rows[0]) // it may have joined the search of an impatient request
	}
	if err != nil {
		return nil, err
	}
	onNoRoute := func() { s.refused.Store(found) }
	return s.known.With(found).Predict(ctx, s.app, rows, onNoRoute)
}

// RawPrediction returns the server's prediction for a row as the server wrote it. Unlike Predict, it needs no classes.
func (s *Server) RawPrediction(ctx context.Context, row ml.Row) (answer contract.RawPrediction, err error) {
	found, err := s.awaitDetection(ctx, row)
	if err == nil {
		answer, err = s.known.With(found).RawPrediction(ctx, s.app, row)
	}
	return answer, s.known.Stated.Secrets.RedactError(err)
}

// Inspect sends test rows, and reports on them. See also Options.Inspection.
func (s *Server) Inspect(ctx context.Context) detect.Report {
	found := s.found.Load()
	var err error
	if found == nil {
		err = s.lastHistory().Err(s.app)
	}
	if found == nil && err == nil {
		found, err = s.awaitDetection(ctx, nil) // wait for a slow server
	}
	return detect.Inspect(ctx, s.job(found, nil), err)
}
