package upstream

import (
	"cmp"
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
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
		err = s.redactError(wire.ErrorFor(ctx, err))
	}()
	if len(rows) == 0 {
		return nil, nil
	}
	ctx = wire.WithRateLimitWaitIfTime(ctx, len(rows))
	f, err := s.detectFormat(ctx, rows[0])
	if no := wire.AsRefusal(err); no != nil && no.Busy && wire.WaitsOutRateLimit(ctx) {
		f, err = s.detectFormat(ctx, rows[0]) // it may have joined the search of an impatient request
	}
	if err != nil {
		return nil, err
	}
	if len(rows[0]) != f.width {
		return nil, wire.RefusePublicly("%s takes %d features, not %d", s.base.Host, f.width, len(rows[0]))
	}
	if f.betterOrder != nil {
		return slices.Repeat([]ml.Prediction{{Abstain: s.redactMessage(misorderedReason(f))}}, len(rows)), nil
	}
	executor := contract.Executor{
		Contract:  s.contract(f),
		Server:    s.base,
		OnSend:    s.Add,
		OnNoRoute: func() { s.refused.Store(f) },
		OnNoVote:  func(reply wire.Reply) contract.Reply { return s.detected(f, reply).Reply },
	}
	predictions, err = executor.Predict(ctx, rows)
	problem := s.detected(f).Reply.Problem // one of these replies may have disproved the contract
	if problem != "" {
		problem = wire.ErrorFor(ctx, wire.Refuse("%s", problem)).Error()
	}
	for i, p := range predictions {
		if reason := cmp.Or(problem, p.Abstain); reason != "" {
			predictions[i] = ml.Prediction{Abstain: s.redactMessage(reason), IsBusy: p.IsBusy}
		}
	}
	return predictions, err
}

// contract returns all that has been stated or detected about the format f.
func (s *Server) contract(f *candidate) contract.Contract {
	c := s.request(f)
	c.Reply = s.detected(f).Reply
	return c
}

// RawPrediction returns the server's prediction for a row as the server wrote it. Unlike Predict, it needs no classes.
func (s *Server) RawPrediction(ctx context.Context, row ml.Row) (contract.RawPrediction, error) {
	f, err := s.detectFormat(ctx, row)
	if err != nil {
		return contract.RawPrediction{}, s.redactError(err)
	}
	reply, err := s.askOne(ctx, f, row)
	if err != nil {
		return contract.RawPrediction{}, s.redactError(err)
	}
	a, err := s.answer(f, reply)
	if s.stated.secrets.AreIn(a.Label) { // a class may equal a pasted word
		a.Label = s.redact(a.Label)
	}
	return a, s.redactError(err)
}

// ProbePredictions returns the server's predictions for the rows with which it was detected. They are not masked.
func (s *Server) ProbePredictions() []contract.RawPrediction {
	if f := s.format.Load(); f != nil {
		return s.answers(f)
	}
	return nil
}
