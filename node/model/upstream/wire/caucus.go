package wire

import (
	"context"

	"caucus/ml"
)

// Caucus is the request format of another Caucus node, or of Python's caucus.share: GET /card describes the model, and POST
// /predict takes {"instances":[[5.1,3.5]]}.
type Caucus struct {
	Card       ml.Card
	IsNotebook bool
}

// Kind implements Format.
func (c Caucus) Kind() string { return c.Card.Kind }

// BatchSize implements Format.
func (Caucus) BatchSize() int { return 1000 }

// Traits implements Format.
func (c Caucus) Traits() Traits { return Traits{SelfDescribing: true, Serial: c.IsNotebook} }

// Ask implements Format.
func (c Caucus) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	reply, err := base.fetch(ctx, withDefaultPath(base.URL, "/predict"), map[string]any{"instances": b.Rows})
	predictions, err := predictionsIn(reply, err, len(b.Rows))
	// A node, unlike a notebook, sends class indexes in "predictions" and the class names in "labels". Prefer the names.
	object, _ := reply.Value.(map[string]any)
	labels, _ := object["labels"].([]any)
	probabilities, _ := object["probabilities"].([]any)
	hasNames := len(labels) == len(b.Rows) && c.Card.Number == nil // a regression's labels are rounded
	replies := make([]Reply, len(predictions))
	for i, prediction := range predictions {
		replies[i].Value = prediction
		if !hasNames || labels[i] == "" { // the node may have abstained on this row
			continue
		}
		vote := map[string]any{"label": labels[i]}
		if len(probabilities) == len(b.Rows) { // they are absent if some members gave only a class
			vote["probabilities"] = probabilities[i]
		}
		replies[i].Value = vote
	}
	return replies, err
}
