package upstream

import (
	"context"

	"caucus/ml"
)

// caucus asks a program that speaks like a node, such as caucus.share in a notebook: GET /card
// says all about its model, and POST /predict takes {"instances":[[5.1,3.5]]}.
type caucus struct{ card ml.Card }

func findCard(ctx context.Context, base site) (caucus, error) {
	var card struct {
		ml.Card
		Classes []string // of a real node: it numbers its answers like this
	}
	if base.Path != "" {
		return caucus{}, refuse("the URL has a path, so it is not that of a node")
	}
	if err := base.Call(ctx, base.JoinPath("card").String(), "", nil, &card); err != nil {
		return caucus{}, err
	}
	if card.Classes != nil {
		card.Labels = card.Classes
	}
	if !card.Predicts() && !card.TakesFile() || len(card.Columns) == 0 {
		return caucus{}, refuse("%s has no card", base.Host)
	}
	return caucus{card.Card}, nil
}

func (c caucus) kind() string { return c.card.Kind }
func (caucus) most() int      { return 1000 }

func (caucus) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	answer, err := base.ask(ctx, at(base.URL, "/predict"), map[string]any{"instances": rows})
	predictions, err := each(answer, err, len(rows))
	// A real node sends the labels' places as predictions. Their names are in another list.
	reply, _ := answer.(map[string]any)
	labels, _ := reply["labels"].([]any)
	if err != nil || len(labels) != len(rows) {
		return predictions, err
	}
	shares, _ := reply["probabilities"].([]any)
	for i, label := range labels {
		if label == "" {
			continue // it gives no answer
		}
		said := map[string]any{"label": label}
		if len(shares) == len(rows) { // else some members gave only labels
			said["probabilities"] = shares[i]
		}
		predictions[i] = said
	}
	return predictions, nil
}
