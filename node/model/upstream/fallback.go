package upstream

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/formats"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// tryRealisticRows is the last resort for a server that has refused the made-up rows in all formats. It returns the first
// format that votes on realistic rows, or a more telling refusal, or neither.
func (s *Server) tryRealisticRows(ctx context.Context, refused []formats.Candidate, madeUp []ml.Row) (*candidate, *wire.Refusal) {
	for i, c := range refused {
		likely := candidate{Candidate: c}
		if !likely.HasRealNames() {
			continue
		}
		_, err := s.test(ctx, &likely, madeUp) // the run has these replies
		if no := wire.AsRefusal(err); no == nil || isWrongContentType(no) {
			continue
		}
		wasAnswered := len(likely.samples()) == len(madeUp)
		err = s.testRealistic(ctx, &likely)
		if isInterrupted(ctx, err) {
			return nil, wire.AsRefusal(err)
		}
		if err != nil && (wasAnswered || len(likely.samples()) < len(madeUp)) {
			continue // teammates must not see this error, which may quote a training row
		}
		for _, c := range refused[:i+1] { // a user's row would get the first that works
			f := candidate{Candidate: c}
			if err := s.testRealistic(ctx, &f); err == nil {
				return &f, nil
			} else if isInterrupted(ctx, err) {
				return nil, wire.AsRefusal(err)
			}
		}
		s.attempts.Store(&attemptLog{refused: &likely})
		return nil, unreadable(&likely, contract.WithoutQuote(contract.ErrNoMatch, likely.samples()[0].Reply))
	}
	return nil, nil
}

// refusesOnlyOwnNames reports whether the server takes a request with placeholder names, but refuses the same one with
// those of the features. Then it reads these names, and objects to the made-up values, such as 3.5 rooms.
func (s *Server) refusesOnlyOwnNames(accepted []*candidate, refused []formats.Candidate) bool {
	for _, f := range refused {
		if !f.HasRealNames() || !naming.SameOrder(f.Columns, s.Card().Columns) {
			continue
		}
		isTwin := func(other *candidate) bool {
			return naming.IsNumbered(other.Columns) && f.DiffersOnlyInNames(other.Candidate)
		}
		if slices.ContainsFunc(accepted, isTwin) {
			return true
		}
	}
	return false
}

// testRealistic tests f with training rows if the server is local, and otherwise with sentences for texts.
func (s *Server) testRealistic(ctx context.Context, f *candidate) error {
	rows := s.testRows(f, samples(s.Card().Columns))
	if known := s.trainingTrial(s.cardOf(f), len(rows)).Rows; known != nil {
		rows = known
	}
	_, err := s.testExactly(ctx, f, rows)
	return err
}
