package reply

import (
	"slices"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/note"
	"caucus/node/vote"
)

// Prediction is the reply of /predict to a request with one row.
func Prediction(s *consensus.Single, notes note.List) api.Prediction {
	b := s.Ballots[0]
	p := api.Prediction{Model: s.Member.Kind, Name: s.Member.Name, Abstain: b.Abstain, Noted: api.NewNoted(notes)}
	p.Down = s.Member.IsDown() && b.Abstain != ""
	if b.Abstain == "" {
		p.Prediction, p.Label = Answer(s.Member.Classes, b.Label, b.Predicted(), b.Margin)
		if s.Member.Importance.UnmeasuredGap(s.Given[0]) == "" {
			p.Interval = consensus.Interval(b.Predicted(), b.Margin, b.ExtraMargin, s.Member.Number)
		}
		if !b.LabelOnly {
			p.Probabilities = ByClass(s.Member.Classes, b.Probabilities, b.Custom)
		}
	}
	return p
}

// Predictions is the reply of /predict to a request with many rows.
func Predictions(s *consensus.Single, notes note.List) api.Predictions {
	p := api.Predictions{Classes: s.Member.Classes, Model: s.Member.Kind, Name: s.Member.Name, Noted: api.NewNoted(notes)}
	hasShares := slices.ContainsFunc(s.Ballots, func(b vote.Ballot) bool { return b.Probabilities != nil && !b.LabelOnly })
	for _, b := range s.Ballots {
		var prediction *float64
		label := ""
		if b.Abstain == "" {
			prediction, label = Answer(s.Member.Classes, b.Label, b.Predicted(), b.Margin)
		}
		p.Predictions = append(p.Predictions, prediction)
		p.Labels = append(p.Labels, label)
		if hasShares { // a row without a prediction gets null, so that the list stays aligned with the rows
			p.Probabilities = append(p.Probabilities, b.Probabilities)
		}
	}
	return p
}
