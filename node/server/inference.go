package server

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/consensus/reply"
	"caucus/node/input"
	"caucus/node/team"
)

// This file implements the Open Inference Protocol, version 2, which KServe, Triton and MLflow also use:
// https://github.com/kserve/open-inference-protocol. It serves two models: this node's own, and "consensus".

const consensusModel = "consensus"

type tensorInfo struct {
	Name     string `json:"name"`
	Datatype string `json:"datatype"`
	Shape    []int  `json:"shape"`
}

// tensor is a list of values with a shape, such as 2 rows of 4 columns.
type tensor struct {
	tensorInfo
	Data values `json:"data"`
}

// values holds a tensor's data as a flat list. It also decodes nested JSON such as [[1,2],[3,4]].
type values []ml.Value

func (v *values) UnmarshalJSON(b []byte) error {
	if json.Unmarshal(b, (*[]ml.Value)(v)) == nil {
		return nil
	}
	var rows [][]ml.Value
	if err := json.Unmarshal(b, &rows); err != nil {
		return err
	}
	for i, row := range rows {
		if len(row) != len(rows[0]) {
			return fmt.Errorf("row %d has %d values, and row 1 has %d: use null for a missing value", i+1, len(row), len(rows[0]))
		}
	}
	*v = slices.Concat(rows...)
	return nil
}

type inferenceRequest struct {
	ID      string   `json:"id,omitempty"`
	Inputs  []tensor `json:"inputs"`
	Outputs []struct {
		Name string `json:"name"`
	} `json:"outputs"` // requested outputs; empty means all
	Parameters struct {
		Here bool   `json:"here"`
		For  string `json:"for"`
	} `json:"parameters"`
}

type inferenceReply struct {
	ModelName string   `json:"model_name"`
	ID        string   `json:"id,omitempty"`
	Outputs   []output `json:"outputs"`
}

type output struct {
	Name     string `json:"name"`
	Shape    []int  `json:"shape"`
	Datatype string `json:"datatype"`
	Data     any    `json:"data"`
}

// outputsOf builds the output tensors: numbers for a regression, otherwise classes and probabilities. A row without a
// prediction gets an empty class and zeros, or null, which NumPy reads as NaN.
func outputsOf(numbers []*float64, labels []string, probabilities [][]float64, classes int) []output {
	if classes == 0 {
		return []output{{"predict", []int{len(numbers), 1}, "FP64", numbers}}
	}
	flat := make([]float64, len(labels)*classes)
	for i, p := range probabilities {
		copy(flat[i*classes:], p)
	}
	return []output{
		{"predict", []int{len(labels), 1}, "BYTES", labels},
		{"predict_proba", []int{len(labels), classes}, "FP64", flat},
	}
}

// choose returns the outputs that were asked for, each once.
func (r *inferenceRequest) choose(all []output) ([]output, error) {
	if len(r.Outputs) == 0 {
		return all, nil
	}
	var wanted []output
	for _, o := range r.Outputs {
		named := func(other output) bool { return other.Name == o.Name }
		i := slices.IndexFunc(all, named)
		if i < 0 {
			return nil, fmt.Errorf("unknown output %.40q: use predict or, for classification, predict_proba", o.Name)
		}
		if !slices.ContainsFunc(wanted, named) {
			wanted = append(wanted, all[i])
		}
	}
	return wanted, nil
}

func (s *Server) addInference() {
	add := func(pattern string, handle Handler) { s.Route(pattern, Public, handle).sendError = sendInferenceError }
	add("GET /v2", func(*gin.Context) (any, error) {
		return gin.H{"name": "caucus", "version": s.Version, "extensions": []string{}}, nil
	})
	add("GET /v2/health/live", func(*gin.Context) (any, error) { return gin.H{"live": true}, nil })
	add("GET /v2/health/ready", func(c *gin.Context) (any, error) {
		_, err := s.ready(c)
		return gin.H{"ready": true}, err
	})
	add("GET /v2/models/:model", s.modelInfo)
	add("GET /v2/models/:model/ready", func(c *gin.Context) (any, error) {
		return gin.H{"name": c.Param("model"), "ready": true}, s.knowsModel(c.Param("model"))
	})
	add("POST /v2/models/:model/infer", s.infer)
}

// sendInferenceError writes an error in the format of the Open Inference Protocol.
func sendInferenceError(c *gin.Context, err error) {
	p := asProblem(err)
	_ = sendJSON(c, p.Status, errorType(c), gin.H{"error": p.Err}) // cannot fail for a string
}

func (s *Server) knowsModel(name string) error {
	if self := s.Team.Cluster.Self(); name != consensusModel && name != self.Name && name != self.Kind {
		return problem(http.StatusNotFound, fmt.Sprintf("unknown model %.40q: use %s or %s", name, self.Name, consensusModel))
	}
	return nil
}

func (s *Server) modelInfo(c *gin.Context) (any, error) {
	if err := s.knowsModel(c.Param("model")); err != nil {
		return nil, err
	}
	v := s.viewFor(c, s.Team.CurrentView())
	s.CountSent(c, api.SentCards, 1)
	var inputs []tensorInfo
	for _, column := range v.Schema.Columns {
		datatype := "FP64"
		if column.Text {
			datatype = "BYTES"
		}
		inputs = append(inputs, tensorInfo{column.Name, datatype, []int{-1, 1}})
	}
	outputs := []tensorInfo{{"predict", "BYTES", []int{-1, 1}}, {"predict_proba", "FP64", []int{-1, len(v.Labels)}}}
	if v.Self.Number != nil {
		outputs = []tensorInfo{{"predict", "FP64", []int{-1, 1}}}
	}
	return gin.H{"name": c.Param("model"), "platform": "caucus", "inputs": inputs, "outputs": outputs}, nil
}

func (s *Server) infer(c *gin.Context) (any, error) {
	model := c.Param("model")
	if err := s.knowsModel(model); err != nil {
		return nil, err
	}
	if c.GetHeader("Inference-Header-Content-Length") != "" {
		return nil, problem(http.StatusBadRequest, "binary tensors are not supported: in tritonclient or kserve, use set_data_from_numpy(rows, binary_data=False)")
	}
	var request inferenceRequest
	if err := DecodeJSON(c, &request); err != nil {
		return nil, err
	}
	v := s.viewFor(c, s.Team.CurrentView())
	features, err := rowsOf(request.Inputs, v.Schema.Columns)
	if err != nil {
		return nil, err
	}
	asked, err := s.Rows(c, v, features)
	if err != nil {
		return nil, err
	}
	given := api.Options{Here: request.Parameters.Here, For: request.Parameters.For}
	if err := s.MergeOptions(&given, c.Request.URL.Query()); err != nil {
		return nil, err
	}
	var all []output
	if model == consensusModel {
		all, err = s.inferConsensus(c, v.Asked, asked, given)
	} else {
		all, err = s.inferOwnModel(c, v, asked, given.Here)
	}
	if err != nil {
		return nil, err
	}
	wanted, err := request.choose(all)
	if err != nil {
		return nil, err
	}
	return inferenceReply{ModelName: model, ID: request.ID, Outputs: wanted}, nil
}

func (s *Server) inferConsensus(c *gin.Context, v *team.View, asked input.Rows, given api.Options) ([]output, error) {
	o, err := s.ParseOptions(c, &given, nil)
	if err != nil {
		return nil, err
	}
	if asked.Len() > 1 {
		v = s.AwaitWeights(c, &o)
	} else {
		v = s.awaitStudentsEvaluation(c, v, &o)
	}
	batch, err := s.askBatch(c, v, asked, o, given)
	if err != nil {
		return nil, err
	}
	labels, probabilities, numbers := make([]string, asked.Len()), make([][]float64, asked.Len()), make([]*float64, asked.Len())
	for i, result := range batch.Results {
		labels[i], probabilities[i], numbers[i] = result.Label, result.Shares, result.Prediction
	}
	return outputsOf(numbers, labels, probabilities, len(batch.Classes)), nil
}

func (s *Server) inferOwnModel(c *gin.Context, v *team.View, asked input.Rows, here bool) ([]output, error) {
	one, err := s.askOneInParts(c, v, asked, here)
	if err != nil {
		return nil, err
	}
	if b := one.Ballots[0]; b.Abstain != "" && asked.Len() == 1 {
		return nil, errors.New(b.Abstain)
	}
	predicted, probabilities := reply.Predictions(one, nil), make([][]float64, asked.Len())
	for i, b := range one.Ballots {
		probabilities[i] = b.Probabilities
	}
	return outputsOf(predicted.Predictions, predicted.Labels, probabilities, len(one.Member.Classes)), nil
}

// rowsOf converts input tensors to rows. It accepts a single tensor with all columns, or one named tensor per column.
func rowsOf(inputs []tensor, columns []ml.Column) ([]api.Features, error) {
	if len(inputs) == 0 || len(inputs[0].Data) == 0 {
		return nil, errors.New("the request has no inputs with data")
	}
	for _, in := range inputs {
		size := 1
		for _, n := range in.Shape {
			if n < 0 || n > len(in.Data) || size > len(in.Data) {
				size = -1
				break
			}
			size *= n
		}
		if size != len(in.Data) {
			return nil, fmt.Errorf("input %.40q has %d values, which do not fit its shape %v", in.Name, len(in.Data), in.Shape[:min(8, len(in.Shape))])
		}
	}
	first := inputs[0]
	hasAllColumns := len(first.Shape) == 2 && first.Shape[1] == len(columns) // even if a feature has its name, such as x
	if len(inputs) == 1 && (hasAllColumns || (ml.Card{Columns: columns}).Find(first.Name) < 0) {
		return matrixRows(first, len(columns))
	}
	return namedRows(inputs)
}

// matrixRows splits a tensor with all columns into rows. Its shape is flat, or has width values along the last axis or along
// all axes but the first, such as [rows, 8, 8] for 64 pixels.
func matrixRows(in tensor, width int) ([]api.Features, error) {
	rank := len(in.Shape)
	fits := rank < 2 || in.Shape[rank-1] == width || in.Shape[0]*width == len(in.Data)
	if !fits || width == 0 || len(in.Data)%width != 0 {
		return nil, fmt.Errorf("%s, but the model has %d features: send the shape [rows, %[2]d]", in.describe(), width)
	}
	rows := make([]api.Features, len(in.Data)/width)
	for i := range rows {
		rows[i].List = ml.Row(in.Data[i*width : (i+1)*width])
	}
	return rows, nil
}

// describe names the tensor and its shape, for an error message.
func (t tensorInfo) describe() string {
	return fmt.Sprintf("input %.40q has the shape %v", t.Name, t.Shape[:min(8, len(t.Shape))])
}

// namedRows converts tensors to rows, where each tensor holds one column and is named after it.
func namedRows(inputs []tensor) ([]api.Features, error) {
	names := 1 // total length of the column names, which each row repeats
	for _, in := range inputs {
		names += len(in.Name)
	}
	if limit := min(maxPublicRows, maxBody/names); len(inputs[0].Data) > limit {
		return nil, fmt.Errorf("%d rows are too many for one input per feature: send at most %d, or one input with all features", len(inputs[0].Data), limit)
	}
	rows := make([]api.Features, len(inputs[0].Data))
	for i := range rows {
		rows[i].ByName = map[string]ml.Value{}
	}
	for _, in := range inputs {
		if len(in.Data) > 1 && !slices.Contains(in.Shape, len(in.Data)) {
			return nil, fmt.Errorf("%s, but it is one feature: send the shape [rows, 1]", in.describe())
		}
		if len(in.Data) != len(rows) {
			return nil, fmt.Errorf("input %.40q has %d values, and others have %d", in.Name, len(in.Data), len(rows))
		}
		for i, value := range in.Data {
			rows[i].ByName[strings.TrimSpace(in.Name)] = value
		}
	}
	return rows, nil
}
