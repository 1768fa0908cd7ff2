package upstream

import (
	"context"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// findOpenInference returns the candidates for the model that the URL names, or else for the server's first model. It
// returns nil if the server does not speak the Open Inference Protocol.
func findOpenInference(ctx context.Context, base wire.Endpoint, spellings [][]string) []candidate {
	m := wire.OpenInference{Model: *base.URL}
	m.Model.Path = strings.TrimSuffix(base.Path, "/infer")
	switch {
	case base.Path == "":
		name := firstModel(ctx, base)
		if name == "" {
			return nil
		}
		m.Model = *base.JoinPath("/v2/models", name)
	case !strings.Contains(base.Path, "/v2/models/"):
		return nil
	}
	var about struct{ Inputs []wire.Tensor }
	if fetchMetadata(ctx, base, m.Model.String(), nil, &about) != nil {
		return nil
	}
	if len(about.Inputs) > 0 {
		m.Inputs = about.Inputs
		return []candidate{{Format: m, columns: tensorColumns(m)}}
	}
	// MLServer and KServe often have no input metadata. The model may take an array or a DataFrame.
	m.Inputs = []wire.Tensor{{Name: "input-0", Datatype: "FP64"}}
	all := []candidate{{Format: m}}
	for _, names := range spellings[1:] {
		frame := wire.OpenInference{Model: m.Model, DataFrame: true}
		for _, name := range names {
			frame.Inputs = append(frame.Inputs, wire.Tensor{Name: name, Shape: []int{-1}})
		}
		all = append(all, candidate{Format: frame, columns: naming.Columns(names)})
	}
	return all
}

// firstModel returns the name of the server's first model, or "".
func firstModel(ctx context.Context, base wire.Endpoint) string {
	var index []struct{ Name string } // Triton and MLServer
	if fetchMetadata(ctx, base, base.JoinPath("/v2/repository/index").String(), struct{}{}, &index) == nil && len(index) > 0 {
		return index[0].Name
	}
	var list struct{ Models []string } // KServe
	if fetchMetadata(ctx, base, base.JoinPath("/v2/models").String(), nil, &list) == nil && len(list.Models) > 0 {
		return list.Models[0]
	}
	return ""
}

// tensorColumns derives the model's columns from its input tensors. It returns nil if their number is unknown.
func tensorColumns(m wire.OpenInference) []ml.Column {
	columns := make([]ml.Column, len(m.Inputs))
	for i, in := range m.Inputs {
		columns[i] = ml.Column{Name: in.Name, Text: in.Datatype == "BYTES"}
	}
	if len(columns) > 1 {
		return columns
	}
	shape := m.Inputs[0].Shape
	if len(shape) < 2 || shape[1] < 1 || shape[1] > maxColumns {
		return nil
	}
	return naming.Placeholders(shape[1])
}
