package upstream

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"time"

	"caucus/ml"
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

func (s *Server) hasBeenDown() bool { return s.outages.Load() != s.base.health.outages.Load() }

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
	if no := asRefusal(err); no != nil && !no.busy && !s.IsDown() {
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
	misfit := failure{since: time.Now(), at: time.Now(), outages: s.base.health.outages.Load()}
	if before != nil {
		misfit.since = before.since
	}
	misfit.err = fmt.Errorf("%s no longer fits its model card: %s. Restart its node", s.base.Host, change)
	misfit.isFinal = !is[caucus](f) // reading a card again costs only one request
	s.failed.Store(&misfit)
	return nil, misfit.err
}

// canKeep repeats the rows of detection in the old format, and reports whether that makes a new detection unnecessary. An
// error means that the server is still down or busy.
func (s *Server) canKeep(ctx context.Context, old *candidate) (bool, error) {
	again, outages := *old, s.base.health.outages.Load()
	again.verification = verification{}
	differ, err := s.test(ctx, &again, samples(s.Card().Columns))
	switch {
	case err != nil && s.base.health.outages.Load() != outages, isInterrupted(ctx, err):
		return false, err
	case err != nil:
		return false, nil
	case !s.hasBeenDown(): // the server has refused a row, and not the route
		return true, nil
	}
	// Tunnels drop out often and limit requests, so a remote server is trusted if its answers are the same.
	n := len(again.answers)
	return !s.isLocal() && differ && len(old.answers) >= n && reflect.DeepEqual(again.answers, old.answers[:n]), nil
}

// cardChange describes how the features or the task differ between two model cards, or returns "".
func cardChange(before, after ml.Card) string {
	switch {
	case !sameOrder(before.Columns, after.Columns):
		return fmt.Sprintf("its features are now %.200q", columnList(after))
	case !slices.Equal(before.Labels, after.Labels) || (before.Number == nil) != (after.Number == nil):
		return "its classes have changed"
	}
	return ""
}
