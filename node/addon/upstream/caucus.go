package upstream

import (
	"context"

	"caucus/ml"
)

// caucus is the request format of another Caucus node, or of Python's caucus.share: GET /card describes the model, and POST
// /predict takes {"instances":[[5.1,3.5]]}.
type caucus struct {
	card    ml.Card
	markers []string // for each column of a notebook: its category such as NA if it has no missing values, else ""
}

// IsCaucus reports whether the server has turned out to be a Caucus node or a shared notebook.
func (s *Server) IsCaucus() bool {
	f := s.format.Load()
	return f != nil && is[caucus](f)
}

// RestoreMarkers changes rows from a node before 0.8.0, which sends a category such as NA as a missing value. The value becomes
// that category again, in each column that had it in a notebook's training data, and had no missing values.
func (s *Server) RestoreMarkers(rows []ml.Row) {
	if !s.IsCaucus() {
		return
	}
	notebook, _ := s.format.Load().format.(caucus)
	for j, marker := range notebook.markers {
		for _, row := range rows {
			if marker != "" && j < len(row) && row[j].IsUnknown() {
				row[j] = row[j].WithOriginal(marker)
			}
		}
	}
}

func findCard(ctx context.Context, base endpoint) (caucus, error) {
	var card struct {
		ml.Card
		Classes []string // the label of each class index; sent by nodes, but not by notebooks
		Markers []string // sent only by notebooks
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
		return caucus{}, refuse("%s has no model card", base.Host)
	}
	return caucus{card.Card, card.Markers}, nil
}

func (c caucus) kind() string { return c.card.Kind }
func (caucus) batchSize() int { return 1000 }

func (c caucus) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	answer, err := base.ask(ctx, withDefaultPath(base.URL, "/predict"), map[string]any{"instances": b.rows})
	predictions, err := splitPredictions(answer, err, len(b.rows))
	// A node, unlike a notebook, sends class indexes in "predictions" and the label names in "labels". Prefer the names.
	reply, _ := answer.(map[string]any)
	labels, _ := reply["labels"].([]any)
	if err != nil || len(labels) != len(b.rows) || c.card.Number != nil { // a regression's labels are rounded
		return predictions, err
	}
	probabilities, _ := reply["probabilities"].([]any)
	for i, label := range labels {
		if label == "" {
			continue // the node abstained on this row
		}
		reply := map[string]any{"label": label}
		if len(probabilities) == len(b.rows) { // probabilities are absent if some members gave only labels
			reply["probabilities"] = probabilities[i]
		}
		predictions[i] = reply
	}
	return predictions, nil
}
