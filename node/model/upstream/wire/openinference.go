package wire

import (
	"cmp"
	"context"
	"fmt"
	"net/url"
	"strings"

	"caucus/ml"
)

// OpenInference speaks the Open Inference Protocol v2, as Triton, MLServer and KServe do.
type OpenInference struct {
	Model     url.URL
	Inputs    []Tensor // either one tensor for all columns, or one tensor per column
	DataFrame bool     // ask the server to decode the tensors as the columns of a pandas DataFrame
}

// A Tensor is an input or output of the protocol.
type Tensor struct {
	Name       string         `json:"name"`
	Datatype   string         `json:"datatype"`
	Shape      []int          `json:"shape"`
	Data       []any          `json:"data,omitempty"`
	Parameters map[string]any `json:"parameters,omitempty"`
}

// DeclaredType returns the type of the tensor that holds column j.
func (m OpenInference) DeclaredType(j int) ml.Type {
	switch strings.TrimRight(m.Inputs[min(j, len(m.Inputs)-1)].Datatype, "0123456789") {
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

// Kind implements Format.
func (OpenInference) Kind() string { return "open-inference" }

// BatchSize implements Format.
func (OpenInference) BatchSize() int { return 1000 }

// Traits implements Format.
func (OpenInference) Traits() Traits { return Traits{GenericNames: true} }

// Ask implements Format.
func (m OpenInference) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	if len(m.Inputs) > 1 && len(m.Inputs) != len(b.Inputs) {
		return nil, RefusePublicly("the model has %d features, not %d", len(m.Inputs), len(b.Inputs))
	}
	tensors := m.tensors(b)
	request := map[string]any{"inputs": tensors}
	if m.DataFrame {
		request["parameters"] = map[string]any{"content_type": "pd"}
	}
	var reply struct{ Outputs []Tensor }
	address := WithPathSuffix(m.Model, "/infer")
	err := base.Call(ctx, address, "", request, &reply)
	if no := AsRefusal(err); no != nil && !no.Busy && !m.DataFrame && fillMissingStrings(tensors) { // Triton has no null
		err = base.Call(ctx, address, "", request, &reply)
	}
	if err != nil {
		return nil, err
	}
	return splitOutputs(reply.Outputs, len(b.Rows)), nil
}

func (m OpenInference) tensors(b Batch) []Tensor {
	tensors := make([]Tensor, len(m.Inputs))
	width := len(b.Inputs) / len(m.Inputs)
	for i, in := range m.Inputs {
		t := Tensor{Name: in.Name, Shape: []int{len(b.Rows), width}}
		if len(in.Shape) == 1 {
			t.Shape = t.Shape[:1]
		}
		for _, row := range b.Rows {
			t.Data = append(t.Data, row[i*width:(i+1)*width]...)
		}
		t.Datatype = cmp.Or(in.Datatype, datatypeOf(b.Inputs[i].Type, t.Data))
		if m.DataFrame && t.Datatype == "BYTES" {
			t.Parameters = map[string]any{"content_type": "str"}
		}
		tensors[i] = t
	}
	return tensors
}

// fillMissingStrings replaces missing strings with empty ones, and reports whether there were any.
func fillMissingStrings(tensors []Tensor) (filled bool) {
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

// splitOutputs returns the replies for n rows. Each is an object with the row's value, or values, of each tensor.
func splitOutputs(tensors []Tensor, n int) []Reply {
	rows := make([]map[string]any, n)
	for i := range rows {
		rows[i] = map[string]any{}
	}
	var outputs []Output
	for k, tensor := range tensors {
		data := flatten(tensor.Data)
		width := len(data) / n
		if width == 0 {
			continue
		}
		name := cmp.Or(tensor.Name, fmt.Sprint("output", k))
		outputs = append(outputs, Output{Name: name, IsTensor: true})
		for i, row := range rows {
			row[name] = data[i*width : (i+1)*width]
		}
	}
	replies := make([]Reply, n)
	for i, row := range rows {
		replies[i] = Reply{Value: row, Outputs: outputs}
	}
	return replies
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
