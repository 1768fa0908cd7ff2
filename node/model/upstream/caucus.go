package upstream

import (
	"context"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/wire"
)

// IsCaucus reports whether the server has turned out to be a Caucus node or a shared notebook.
func (s *Server) IsCaucus() bool {
	f := s.format.Load()
	return f != nil && f.Traits().SelfDescribing
}

func findCard(ctx context.Context, base wire.Endpoint) (wire.Caucus, error) {
	var card struct {
		ml.Card
		Classes []string // the label of each class index; sent by nodes, but not by notebooks
		Version string   // sent only by nodes
	}
	if base.Path != "" {
		return wire.Caucus{}, wire.Refuse("the URL has a path, so it is not that of a node")
	}
	if err := fetchMetadata(ctx, base, base.JoinPath("card").String(), nil, &card); err != nil {
		return wire.Caucus{}, err
	}
	if card.Classes != nil {
		card.Labels = card.Classes
	}
	if !card.HasTarget() && !card.TakesFile() || len(card.Columns) == 0 {
		return wire.Caucus{}, wire.Refuse("%s has no model card", base.Host)
	}
	return wire.Caucus{Card: card.Card, IsNotebook: card.Version == ""}, nil
}

// caucusReply returns how a node's or a notebook's vote on one row is read.
func caucusReply(m contract.Meaning) (r contract.Reply) {
	for _, prediction := range []string{"$.label", "$.prediction", "$", ""} {
		r.Shapes = append(r.Shapes, contract.Shape{
			Prediction:    contract.Path(prediction),
			Probabilities: contract.Path("$.probabilities"),
			Trained:       contract.Path("$.trained"),
			Errors:        []contract.Selector{contract.Path("$.error")},
			Meaning:       m,
		})
	}
	return r
}
