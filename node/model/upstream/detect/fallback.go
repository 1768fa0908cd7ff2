package detect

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
func (s *search) tryRealisticRows(ctx context.Context, refused []formats.Candidate, madeUp []ml.Row) (*probe, *wire.Refusal) {
	for i, c := range refused {
		if !c.HasRealNames() {
			continue
		}
		likely := s.newProbe(c)
		_, err := likely.test(ctx, madeUp) // the run has these replies
		if no := wire.AsRefusal(err); no == nil || isWrongContentType(no) {
			continue
		}
		wasAnswered := len(likely.samples.list()) == len(madeUp)
		err = likely.testRealistic(ctx)
		if isInterrupted(ctx, err) {
			return nil, wire.AsRefusal(err)
		}
		if err != nil && (wasAnswered || len(likely.samples.list()) < len(madeUp)) {
			continue // teammates must not see this error, which may quote a training row
		}
		for _, c := range refused[:i+1] { // a user's row would get the first that works
			p := s.newProbe(c)
			err := p.testRealistic(ctx)
			if err == nil {
				return p, nil
			}
			if isInterrupted(ctx, err) {
				return nil, wire.AsRefusal(err)
			}
		}
		s.history.attempts = &attemptLog{refused: &likely.Detected}
		return nil, unreadable(likely.samples, contract.WithoutQuote(contract.ErrNoMatch, likely.samples.list()[0].Reply))
	}
	return nil, nil
}

// refusesOnlyOwnNames reports whether the server takes a request with placeholder names, but refuses the same one with
// those of the features. Then it reads these names, and objects to the made-up values, such as 3.5 rooms.
func (s *search) refusesOnlyOwnNames(accepted []*probe, refused []formats.Candidate) bool {
	for _, f := range refused {
		if !f.HasRealNames() || !naming.SameOrder(f.Columns, s.card.Columns) {
			continue
		}
		isTwin := func(other *probe) bool {
			return naming.IsNumbered(other.Columns) && f.DiffersOnlyInNames(other.Candidate)
		}
		if slices.ContainsFunc(accepted, isTwin) {
			return true
		}
	}
	return false
}

// testRealistic tests the format with training rows if the server is local, and otherwise with sentences for texts.
func (p *probe) testRealistic(ctx context.Context) error {
	rows := p.adapt(samples(p.own))
	if known := p.known.Training.trainingTrial(p.Card(), len(rows)).Rows; known != nil {
		rows = known
	}
	_, err := p.testExactly(ctx, rows)
	return err
}
