package upstream

import (
	"cmp"
	"context"
	"net/url"
	"strings"

	"caucus/ml"
)

// openInference speaks the Open Inference Protocol v2, as Triton, MLServer and KServe do.
type openInference struct {
	model     url.URL
	inputs    []tensor // either one tensor for all columns, or one tensor per column
	dataFrame bool     // ask the server to decode the tensors as the columns of a pandas DataFrame
}

type tensor struct {
	Name       string         `json:"name"`
	Datatype   string         `json:"datatype"`
	Shape      []int          `json:"shape"`
	Data       []any          `json:"data,omitempty"`
	Parameters map[string]any `json:"parameters,omitempty"`
}

// findOpenInference returns the candidates for the model that the URL names, or else for the server's first model. It
// returns nil if the server does not speak the Open Inference Protocol.
func findOpenInference(ctx context.Context, base endpoint, spellings [][]string) []candidate {
	m := openInference{model: *base.URL}
	m.model.Path = strings.TrimSuffix(base.Path, "/infer")
	switch {
	case base.Path == "":
		name := firstModel(ctx, base)
		if name == "" {
			return nil
		}
		m.model = *base.JoinPath("/v2/models", name)
	case !strings.Contains(base.Path, "/v2/models/"):
		return nil
	}
	var about struct{ Inputs []tensor }
	if base.Call(ctx, m.model.String(), "", nil, &about) != nil {
		return nil
	}
	if len(about.Inputs) > 0 {
		m.inputs = about.Inputs
		return []candidate{{format: m, columns: m.columns()}}
	}
	// MLServer and KServe often have no input metadata. The model may take an array or a DataFrame.
	m.inputs = []tensor{{Name: "input-0", Datatype: "FP64"}}
	all := []candidate{{format: m}}
	for _, names := range spellings[1:] {
		frame := openInference{model: m.model, dataFrame: true}
		for _, name := range names {
			frame.inputs = append(frame.inputs, tensor{Name: name, Shape: []int{-1}})
		}
		all = append(all, candidate{format: frame, columns: columnsOf(names)})
	}
	return all
}

// firstModel returns the name of the server's first model, or "".
func firstModel(ctx context.Context, base endpoint) string {
	var index []struct{ Name string } // Triton and MLServer
	if base.Call(ctx, base.JoinPath("/v2/repository/index").String(), "", struct{}{}, &index) == nil && len(index) > 0 {
		return index[0].Name
	}
	var list struct{ Models []string } // KServe
	if base.Call(ctx, base.JoinPath("/v2/models").String(), "", nil, &list) == nil && len(list.Models) > 0 {
		return list.Models[0]
	}
	return ""
}

// declaredType returns the type of the tensor that holds column j.
func (m openInference) declaredType(j int) ml.Type {
	switch strings.TrimRight(m.inputs[min(j, len(m.inputs)-1)].Datatype, "0123456789") {
	case "BOOL":
		return ml.TypeBool
	case "INT", "UINT":
		return ml.TypeInteger
	case "FP", "BF":
		return ml.TypeFloat
	case "BYTES":
		return ml.TypeString
	}
	return ml.TypeAny
}

// datatypeOf returns a datatype that holds a column's values without loss. BOOL and INT64 have no missing value.
func datatypeOf(t ml.Type, values []any) string {
	switch {
	case t == ml.TypeString || count[string](values) > 0:
		return "BYTES"
	case count[bool](values) == len(values):
		return "BOOL"
	case count[int64](values) == len(values):
		return "INT64"
	}
	return "FP64"
}

// count returns how many of the values have type T.
func count[T any](values []any) (n int) {
	for _, v := range values {
		if _, ok := v.(T); ok {
			n++
		}
	}
	return n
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
	if len(shape) < 2 || shape[1] < 1 || shape[1] > maxColumns {
		return nil
	}
	return columnsOf(numbered("feature", 0, shape[1]))
}

func (openInference) kind() string   { return "open-inference" }
func (openInference) batchSize() int { return 1000 }

func (m openInference) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	if len(m.inputs) > 1 && len(m.inputs) != len(b.inputs) {
		return nil, refuse("the model has %d features, not %d", len(m.inputs), len(b.inputs))
	}
	tensors := m.tensors(b)
	request := map[string]any{"inputs": tensors}
	if m.dataFrame {
		request["parameters"] = map[string]any{"content_type": "pd"}
	}
	var reply struct{ Outputs []tensor }
	address := WithPathSuffix(m.model, "/infer")
	err := base.Call(ctx, address, "", request, &reply)
	if no := asRefusal(err); no != nil && !no.busy && !m.dataFrame && fillMissingStrings(tensors) { // Triton has no null
		err = base.Call(ctx, address, "", request, &reply)
	}
	if err != nil {
		return nil, err
	}
	return splitOutputs(reply.Outputs, len(b.rows)), nil
}

func (m openInference) tensors(b batch) []tensor {
	tensors := make([]tensor, len(m.inputs))
	width := len(b.inputs) / len(m.inputs)
	for i, in := range m.inputs {
		t := tensor{Name: in.Name, Shape: []int{len(b.rows), width}}
		if len(in.Shape) == 1 {
			t.Shape = t.Shape[:1]
		}
		for _, row := range b.rows {
			t.Data = append(t.Data, row[i*width:(i+1)*width]...)
		}
		t.Datatype = cmp.Or(in.Datatype, datatypeOf(b.inputs[i].Type, t.Data))
		if m.dataFrame && t.Datatype == "BYTES" {
			t.Parameters = map[string]any{"content_type": "str"}
		}
		tensors[i] = t
	}
	return tensors
}

// fillMissingStrings replaces missing strings with empty ones, and reports whether there were any.
func fillMissingStrings(tensors []tensor) (filled bool) {
	for _, t := range tensors {
		for i, v := range t.Data {
			if v == nil && t.Datatype == "BYTES" {
				t.Data[i] = ""
				filled = true
			}
		}
	}
	return filled
}

// splitOutputs returns the answers for n rows. An output has a label for each row, or a probability for each row and label.
func splitOutputs(outputs []tensor, n int) []any {
	var labels, confidences, probabilities []any
	for _, out := range outputs {
		data := flatten(out.Data)
		switch width := len(data) / n; {
		case width == 1 && isConfidenceName(out.Name):
			confidences = data
		case width == 1 && labels == nil:
			labels = data
		case width > 1:
			probabilities = data
		}
	}
	if labels == nil {
		labels = confidences
	}
	answers, width := make([]any, n), len(probabilities)/n
	for i := range answers {
		answer := map[string]any{}
		if labels != nil {
			answer["prediction"] = labels[i]
		}
		if width > 0 {
			answer["probabilities"] = probabilities[i*width : (i+1)*width]
		}
		answers[i] = answer
	}
	return answers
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
