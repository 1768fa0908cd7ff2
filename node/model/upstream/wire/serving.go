package wire

import (
	"context"
	"net/http"
	"net/url"
	"strings"
)

// Serving is the format of TensorFlow Serving and KServe: {"instances":[[5.1,3.5]]}, or {"instances":[{"age":70}]} with names.
type Serving struct {
	Model string
	Hint  string // advice for the user if the server does not know the model name
	Names []string
	Lists bool // send {"age":[70]}: KServe's own runtimes make a DataFrame of each instance
}

// Kind implements Format.
func (Serving) Kind() string { return "tf-serving" }

// BatchSize implements Format.
func (Serving) BatchSize() int { return 1000 }

// Traits implements Format.
func (Serving) Traits() Traits { return Traits{} }

// Ask implements Format.
func (s Serving) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	address := withDefaultPath(base.URL, "/v1/models/"+url.PathEscape(s.Model)+":predict")
	if strings.Contains(base.Path, "/v1/models/") {
		address = WithPathSuffix(*base.URL, ":predict")
	}
	instances := make([]any, len(b.Rows))
	for i, row := range b.Rows {
		switch {
		case s.Names == nil:
			instances[i] = row
		case s.Lists:
			instances[i] = newRecord(s.Names, row).asColumns()
		default:
			instances[i] = newRecord(s.Names, row)
		}
	}
	answer, err := base.fetch(ctx, address, map[string]any{"instances": instances})
	if no := AsRefusal(err); no != nil && no.Status == http.StatusNotFound && s.Hint != "" {
		return nil, &Refusal{Reason: s.Hint, Kind: Explained}
	}
	return splitPredictions(answer, err, len(b.Rows))
}

// AzurePath is Azure ML's prediction route.
const AzurePath = "/score"

// MLflow is MLflow's format: {"dataframe_split":{"columns":[..],"data":[[..]]}}, or {"inputs":[[..]]} if names is nil.
type MLflow struct {
	Names []string
	Azure bool // use Azure ML's variant, which names the table input_data
}

// Kind implements Format.
func (MLflow) Kind() string { return "mlflow" }

// BatchSize implements Format.
func (MLflow) BatchSize() int { return 1000 }

// Traits implements Format.
func (MLflow) Traits() Traits { return Traits{} }

// Ask implements Format.
func (m MLflow) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	path, question := "/invocations", map[string]any{"inputs": b.Rows}
	if table := map[string]any{"columns": m.Names, "data": b.Rows}; m.Azure {
		path, question = AzurePath, map[string]any{"input_data": table}
	} else if m.Names != nil {
		question = map[string]any{"dataframe_split": table}
	}
	answer, err := base.fetch(ctx, withDefaultPath(base.URL, path), question)
	return splitPredictions(answer, err, len(b.Rows))
}
