package upstream

import (
	"context"
	"encoding/json"
	"regexp"
	"slices"

	"caucus/ml"
)

// mlflow is MLflow's format: {"dataframe_split":{"columns":[..],"data":[[..]]}}, or {"inputs":[[..]]} if names is nil.
type mlflow struct {
	names []string
	azure bool // use Azure ML's variant, which names the table input_data
}

func (mlflow) kind() string   { return "mlflow" }
func (mlflow) batchSize() int { return 1000 }

func (m mlflow) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	path, question := "/invocations", map[string]any{"inputs": b.rows}
	if table := map[string]any{"columns": m.names, "data": b.rows}; m.azure {
		path, question = azurePath, map[string]any{"input_data": table}
	} else if m.names != nil {
		question = map[string]any{"dataframe_split": table}
	}
	answer, err := base.ask(ctx, withDefaultPath(base.URL, path), question)
	return splitPredictions(answer, err, len(b.rows))
}

// withSignature returns the candidate for a model with this signature. It keeps the user's columns, own, unless they lack a
// required one: MLflow selects columns by name.
func (m mlflow) withSignature(signature fields, own []ml.Column) candidate {
	m.names = ml.Names(own)
	list := make(fields, len(own))
	for j, name := range m.names {
		list[j].Name = name
	}
	for _, f := range signature {
		if j := ml.FindName(m.names, f.Name); j >= 0 {
			list[j] = f
		} else if f.Required {
			m.names = signature.names()
			return candidate{format: m, columns: signature.columns(), fields: signature}
		}
	}
	m.names = list.names()
	return candidate{format: m, columns: columnsOf(m.names), fields: list}
}

var (
	signatureText   = regexp.MustCompile(`with schema '\[(.*)\]'\. Error`)
	signatureColumn = regexp.MustCompile(`(?:^|, )['"](.+?)['"]: (\w+)( \(optional\))?`)
	signatureTypes  = map[string]string{
		"boolean": "boolean", "integer": "integer", "long": "integer", "float": "number", "double": "number",
		"string": "string", "datetime": "string",
	}
)

// signatureIn returns the columns in an error such as "... with schema '['age': long (required)]'. Error: ...", or nil.
// MLflow has no route for a model's signature.
func signatureIn(reply []byte) (signature fields) {
	var failure struct{ Message string }
	_ = json.Unmarshal(reply, &failure) // on error, the message is empty
	text := signatureText.FindStringSubmatch(failure.Message)
	if text == nil {
		return nil
	}
	for _, column := range signatureColumn.FindAllStringSubmatch(text[1], maxColumns) {
		signature = append(signature, field{Name: column[1], Required: column[3] == "", Schema: schema{Type: signatureTypes[column[2]]}})
	}
	if slices.ContainsFunc(signature, func(f field) bool { return f.Schema.Type == "" }) {
		return nil // tensors or nested objects
	}
	return signature
}
