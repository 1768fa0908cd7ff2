package formats

import (
	"encoding/json"
	"regexp"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// withSignature returns the candidate for a model with this signature. It keeps the user's columns, own, unless they lack a
// required one: MLflow selects columns by name.
func withSignature(m wire.MLflow, signature Fields, own []ml.Column) Candidate {
	m.Names = ml.Names(own)
	list := make(Fields, len(own))
	for j, name := range m.Names {
		list[j].Name = name
	}
	for _, f := range signature {
		if j := ml.FindName(m.Names, f.Name); j >= 0 {
			list[j] = f
		} else if f.Required {
			m.Names = signature.Names()
			return Candidate{Format: m, Columns: signature.columns(), Fields: signature}
		}
	}
	m.Names = list.Names()
	return Candidate{Format: m, Columns: naming.Columns(m.Names), Fields: list}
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
func signatureIn(reply []byte) (signature Fields) {
	var failure struct{ Message string }
	_ = json.Unmarshal(reply, &failure) // on error, the message is empty
	text := signatureText.FindStringSubmatch(failure.Message)
	if text == nil {
		return nil
	}
	for _, column := range signatureColumn.FindAllStringSubmatch(text[1], maxColumns) {
		typed := schema{Type: signatureTypes[column[2]]}
		signature = append(signature, Field{Name: column[1], Required: column[3] == "", Schema: typed})
	}
	if slices.ContainsFunc(signature, func(f Field) bool { return f.Schema.Type == "" }) {
		return nil // tensors or nested objects
	}
	return signature
}
