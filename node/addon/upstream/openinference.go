package upstream

import (
	"context"
	"net/url"
	"strings"

	"caucus/ml"
)

// openInference speaks the Open Inference Protocol v2, as Triton, MLServer and KServe do.
type openInference struct {
	model  url.URL
	inputs []tensor // either one tensor for all columns, or one tensor per column
}

type tensor struct {
	Name     string `json:"name"`
	Datatype string `json:"datatype"`
	Shape    []int  `json:"shape"`
	Data     []any  `json:"data,omitempty"`
}

// findOpenInference returns the candidate for the model that the URL names, or else for the server's first model. It
// returns nil if the server does not speak the Open Inference Protocol.
func findOpenInference(ctx context.Context, base endpoint) []candidate {
	m := openInference{model: *base.URL}
	m.model.Path = strings.TrimSuffix(base.Path, "/infer")
	switch {
	case base.Path == "":
		var models []struct{ Name string }
		err := base.Call(ctx, base.JoinPath("/v2/repository/index").String(), "", struct{}{}, &models)
		if err != nil || len(models) == 0 {
			return nil
		}
		m.model = *base.JoinPath("/v2/models", models[0].Name)
	case !strings.Contains(base.Path, "/v2/models/"):
		return nil
	}
	var about struct{ Inputs []tensor }
	if base.Call(ctx, m.model.String(), "", nil, &about) != nil {
		return nil
	}
	if m.inputs = about.Inputs; len(m.inputs) == 0 { // MLServer often has no input metadata
		m.inputs = []tensor{{Name: "input-0", Datatype: "FP64"}}
	}
	return []candidate{{format: m, columns: m.columns()}}
}

// columns derives the model's columns from its input tensors. It returns nil if their number is unknown.
func (m openInference) columns() []ml.Column {
	columns := make([]ml.Column, len(m.inputs))
	for i, in := range m.inputs {
		columns[i] = ml.Column{Name: in.Name, Text: in.Datatype == "BYTES"}
	}
	if len(columns) > 1 {
		return columns
	}
	shape := m.inputs[0].Shape
	if len(shape) < 2 || shape[1] < 1 || shape[1] > 10_000 {
		return nil
	}
	return columnsOf(numbered("feature", 0, shape[1]))
}

func (openInference) kind() string   { return "open-inference" }
func (openInference) batchSize() int { return 1000 }

func (m openInference) ask(ctx context.Context, base endpoint, rows []ml.Row) ([]any, error) {
	width := len(rows[0])
	if len(m.inputs) > 1 && len(m.inputs) != width {
		return nil, refuse("the model has %d columns, not %d", len(m.inputs), width)
	}
	inputs := make([]tensor, len(m.inputs))
	for i, in := range m.inputs {
		inputs[i] = tensor{Name: in.Name, Datatype: in.Datatype, Shape: []int{len(rows), width}}
		for _, row := range rows {
			if len(m.inputs) > 1 {
				inputs[i].Shape[1], row = 1, row[i:i+1]
			}
			for _, v := range row {
				if in.Datatype == "BYTES" {
					inputs[i].Data = append(inputs[i].Data, v.String())
				} else {
					inputs[i].Data = append(inputs[i].Data, v)
				}
			}
		}
		if len(in.Shape) == 1 {
			inputs[i].Shape = inputs[i].Shape[:1]
		}
	}
	var reply struct{ Outputs []tensor }
	if err := base.Call(ctx, WithPathSuffix(m.model, "/infer"), "", map[string]any{"inputs": inputs}, &reply); err != nil {
		return nil, err
	}
	// An output has a label for each row, or a probability for each row and label.
	answers := make([]any, len(rows))
	for i := range rows {
		answer := map[string]any{}
		for _, out := range reply.Outputs {
			data := flatten(out.Data)
			_, hasPrediction := answer["prediction"] // a null prediction counts too, so a later output cannot replace it
			switch n := len(data) / len(rows); {
			case n == 1 && !hasPrediction:
				answer["prediction"] = data[i]
			case n > 1:
				answer["probabilities"] = data[i*n : (i+1)*n]
			}
		}
		answers[i] = answer
	}
	return answers, nil
}

func flatten(list []any) (flat []any) {
	for _, x := range list {
		if inner, ok := x.([]any); ok {
			flat = append(flat, flatten(inner)...)
		} else {
			flat = append(flat, x)
		}
	}
	return flat
}
