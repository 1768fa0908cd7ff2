package formats

import (
	"context"
	"strings"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// openInference returns the candidates for the model that the URL names, or else for the server's first model. It
// returns nil if the server does not speak the Open Inference Protocol.
func (m Metadata) openInference(ctx context.Context, spellings [][]string) []Candidate {
	format := wire.OpenInference{Model: *m.Server.URL}
	format.Model.Path = strings.TrimSuffix(m.Server.Path, "/infer")
	switch {
	case m.Server.Path == "":
		name := m.firstModel(ctx)
		if name == "" {
			return nil
		}
		format.Model = *m.Server.JoinPath("/v2/models", name)
	case !strings.Contains(m.Server.Path, "/v2/models/"):
		return nil
	}
	var about struct{ Inputs []wire.Tensor }
	if m.fetch(ctx, format.Model.String(), nil, &about) != nil {
		return nil
	}
	if len(about.Inputs) > 0 {
		format.Inputs = about.Inputs
		return []Candidate{{Format: format, Columns: tensorColumns(format)}}
	}
	// MLServer and KServe often have no input metadata. The model may take an array or a DataFrame.
	format.Inputs = []wire.Tensor{{Name: "input-0", Datatype: "FP64"}}
	all := []Candidate{{Format: format}}
	for _, names := range spellings[1:] {
		frame := wire.OpenInference{Model: format.Model, DataFrame: true}
		for _, name := range names {
			frame.Inputs = append(frame.Inputs, wire.Tensor{Name: name, Shape: []int{-1}})
		}
		all = append(all, Candidate{Format: frame, Columns: naming.Columns(names)})
	}
	return all
}

// firstModel returns the name of the server's first model, or "".
func (m Metadata) firstModel(ctx context.Context) string {
	var index []struct{ Name string } // Triton and MLServer
	if m.fetch(ctx, m.Server.JoinPath("/v2/repository/index").String(), struct{}{}, &index) == nil && len(index) > 0 {
		return index[0].Name
	}
	var list struct{ Models []string } // KServe
	if m.fetch(ctx, m.Server.JoinPath("/v2/models").String(), nil, &list) == nil && len(list.Models) > 0 {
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
