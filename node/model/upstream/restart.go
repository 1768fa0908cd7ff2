package upstream

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// This file handles a server that changes while its node runs, as when its owner edits and restarts an app.

// currentFormat returns the detected request format. It returns nil if there is none, or if the server has since been down
// or refused its route.
func (s *Server) currentFormat() *candidate {
	f := s.format.Load()
	if !s.isTrial && (s.refused.Load() == f || s.hasBeenDown()) {
		return nil
	}
	return f
}

func (s *Server) hasBeenDown() bool { return s.outages.Load() != s.base.Outages() }

// findFormatAgain returns the request format of a server that had the format old. It fails if the server no longer fits the
// model card, on which the team relies.
func (s *Server) findFormatAgain(ctx context.Context, old *candidate, question ml.Row) (*candidate, error) {
	if s.lastFailure() == nil {
		switch keep, err := s.canKeep(ctx, old); {
		case err != nil:
			return nil, err
		case keep:
			return old, nil
		}
	}
	before := s.failed.Load()
	f, err := s.searchFormat(ctx, question)
	if no := wire.AsRefusal(err); no != nil && !no.Busy && !s.IsDown() {
		return nil, fmt.Errorf("%w. If its features or classes have changed, restart its node", err)
	}
	if err != nil {
		return nil, err
	}
	change := cardChange(s.cardOf(old), s.cardOf(f))
	if change == "" {
		s.verify(ctx, f)
		if !f.ignoresRow || old.ignoresRow {
			return f, nil
		}
		change = "it now ignores the features that it gets"
	}
	misfit := failure{since: time.Now(), at: time.Now(), outages: s.base.Outages()}
	if before != nil {
		misfit.since = before.since
	}
	misfit.err = fmt.Errorf("%s no longer fits its model card: %s. Restart its node", s.base.Host, change)
	misfit.isFinal = !f.Traits().SelfDescribing // reading a card again costs only one request
	s.failed.Store(&misfit)
	return nil, misfit.err
}

// canKeep repeats the rows of detection in the old format, and reports whether that makes a new detection unnecessary. An
// error means that the server is still down or busy.
func (s *Server) canKeep(ctx context.Context, old *candidate) (bool, error) {
	again, outages := *old, s.base.Outages()
	again.verification = verification{}
	rows := searchSamples(s.Card().Columns)
	differ, err := s.test(ctx, &again, rows)
	switch {
	case err != nil && s.base.Outages() != outages, isInterrupted(ctx, err):
		return false, err
	case err != nil:
		return false, nil
	case !s.hasBeenDown(): // the server has refused a row, and not the route
		return true, nil
	}
	// Tunnels drop out often and limit requests, so a remote server is trusted if its answers are the same.
	before, now := s.answers(old), s.answers(&again)
	return !s.base.IsLocal() && differ && len(before) >= len(now) && reflect.DeepEqual(now, before[:len(now)]), nil
}

// cardChange describes how the features or the task differ between two model cards, or returns "".
func cardChange(before, after ml.Card) string {
	switch {
	case !naming.SameOrder(before.Columns, after.Columns):
		return fmt.Sprintf("its features are now %.200q", naming.List(after))
	case !slices.Equal(before.Labels, after.Labels) || (before.Number == nil) != (after.Number == nil):
		return "its classes have changed"
	}
	return ""
}

// IsDown reports whether the server was unreachable at the last request. A server that rejects a request is up.
func (s *Server) IsDown() bool { return s.base.IsDown() }

// Monitor calls onChange whenever the server goes down or comes back, until ctx ends. It sends no rows.
func (s *Server) Monitor(ctx context.Context, onChange func(isDown bool)) {
	s.base.Monitor(ctx, onChange)
}

// ForgetOutage removes the last request's error from Notes, once a server that worked before is up again.
func (s *Server) ForgetOutage() {
	if s.format.Load() != nil && s.failed.Load() == nil {
		s.problem.Store("")
	}
}
