package pack

import (
	"cmp"
	"context"
	"slices"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/team"
)

// model wraps a packed team as one ml.Model, so that it can vote like a single member.
type model struct{ view *team.View }

func (m model) View() *team.View { return m.view }

func (m model) WithWeights(w api.FixedWeights) team.Packed {
	isPacked := func(name string) bool { return m.view.CheckWeights(api.FixedWeights{name: 1}) == nil }
	if !slices.ContainsFunc(w.Names(), isPacked) {
		return m
	}
	return model{m.view.WithWeights(w)}
}

// Card returns a card with the union of all members' labels and columns.
func (m model) Card() ml.Card {
	first := m.view.Self
	card := ml.Card{Kind: "team", Target: first.Target, Labels: m.view.Labels, Number: first.Number}
	names := input.NewNames(nil)
	for _, v := range m.view.Voters {
		for _, c := range slices.Concat(v.Columns, cmp.Or(v.Groups, &centroids.Set{}).Same) {
			if names.FindFor(v.Names, c.Name) < 0 {
				names.Add(c.Name)
				card.Columns = append(card.Columns, c)
			}
		}
	}
	card.Columns = m.view.WidenTrimmed(card.Columns)
	return card
}

// Properties implements ml.Declarer. A pack is not lendable: its models belong to others.
func (model) Properties() ml.Properties {
	return ml.Properties{InProcess: true, Packed: true}
}

// Predict returns the ensemble's prediction for each row.
func (m model) Predict(ctx context.Context, values []ml.Row) ([]ml.Prediction, error) {
	if len(values) == 0 {
		return nil, nil
	}
	asked := input.Rows{Names: input.NewNames(ml.Names(m.Card().Columns)), Values: values}
	round := consensus.Ask(ctx, m.view, asked, consensus.Options{WaitAll: true, MinTimeout: api.MaxWait})
	predictions := make([]ml.Prediction, len(values))
	for i := range predictions {
		switch result := round.Count(i); {
		case result.Label < 0:
			predictions[i].Abstain = cmp.Or(round.Voters[0].Reason, "no packed model votes on this row")
		case len(m.view.Labels) == 0:
			predictions[i].Number = result.Number
		default:
			predictions[i] = ml.Prediction{Label: result.Label, Probabilities: result.Shares}
		}
	}
	return predictions, ctx.Err()
}
