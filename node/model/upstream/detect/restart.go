package detect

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

// findAgain returns the format of a server that had the format old. It fails if the server no longer fits the model card,
// on which the team relies.
func (s *search) findAgain(ctx context.Context, old *Detected) (*probe, error) {
	verifyRun := s.run
	s.run = &Run{} // the search reuses no replies
	if s.history.current(s.app) == nil {
		keep, err := s.canKeep(ctx, old)
		if err != nil {
			return nil, err
		}
		if keep {
			return s.resume(old), nil
		}
	}
	earlier := s.history.failure
	found, err := s.find(ctx)
	if no := wire.AsRefusal(err); no != nil && !no.Busy && !s.app.IsDown() {
		return nil, fmt.Errorf("%w. If its features or classes have changed, restart its node", err)
	}
	if err != nil {
		return nil, err
	}
	change := cardChange(s.card, found.Card())
	if change == "" {
		found.run = verifyRun
		found.verify(ctx)
		if !found.ignoresRow || old.ignoresRow {
			return found, nil
		}
		change = "it now ignores the features that it gets"
	}
	misfit := &failure{
		err:     fmt.Errorf("%s no longer fits its model card: %s. Restart its node", s.app.Host, change),
		since:   time.Now(),
		at:      time.Now(),
		outages: s.app.Outages(),
		isFinal: !found.IsCaucus(), // reading a card again costs only one request
	}
	if earlier != nil {
		misfit.since = earlier.since
	}
	s.history.failure = misfit
	return nil, misfit.err
}

// canKeep repeats the rows of detection in the old format, and reports whether that makes a new detection unnecessary. An
// error means that the server is still down or busy.
func (s *search) canKeep(ctx context.Context, old *Detected) (bool, error) {
	outages := s.app.Outages()
	again := s.resume(old)
	again.verification = verification{}
	differ, err := again.test(ctx, searchSamples(s.card.Columns))
	switch {
	case err != nil && s.app.Outages() != outages, isInterrupted(ctx, err):
		return false, err
	case err != nil:
		return false, nil
	case !old.HasBeenDown(s.app): // the server has refused a row, and not the route
		return true, nil
	}
	// Tunnels drop out often and limit requests, so a remote server is trusted if its answers are the same.
	before := old.reading().answers()
	now := again.reading().answers()
	isSame := len(before) >= len(now) && reflect.DeepEqual(now, before[:len(now)])
	return !s.app.IsLocal() && differ && isSame, nil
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
