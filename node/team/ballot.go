package team

import (
	"caucus/ml"
	"caucus/node/vote"
)

// numberBallot converts a regression prediction to a ballot in this node's unit.
func (m *Member) numberBallot(p *ml.Prediction) (vote.Ballot, error) {
	predicted := p.Number * m.factor
	clamped := m.Number.Clamp(predicted) // an external model may predict outside the range of its targets
	b, err := vote.NewNumber(predicted, m.Number.ErrorBoundAt(clamped))
	b.Number = clamped
	if !m.builtIn {
		b.Custom = true
		b.Clipped = predicted - clamped
	}
	return b, err
}

// classBallot converts a classification prediction to a ballot with the team's label indexes.
func (m *Member) classBallot(p *ml.Prediction) (vote.Ballot, error) {
	b, err := vote.New(p.Label, p.Probabilities, m.Accuracy, m.LabelIndexes, len(m.Classes))
	b.Unseen = m.Unseen
	switch {
	case err != nil:
	case !m.builtIn:
		b.KeepAsGiven(p.Label, p.Probabilities, m.LabelIndexes)
		b.ByThreshold = b.ByThreshold && !m.NoThreshold
		b.Calibrated = m.calibrated(p)
	case m.hasFewRows():
		b.CapConfidence(m.Rows)
	}
	return b, err
}
