package upstream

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
func withSignature(m wire.MLflow, signature fields, own []ml.Column) candidate {
	m.Names = ml.Names(own)
	list := make(fields, len(own))
	for j, name := range m.Names {
		list[j].Name = name
	}
	for _, f := range signature {
		if j := ml.FindName(m.Names, f.Name); j >= 0 {
			list[j] = f
		} else if f.Required {
			m.Names = signature.names()
			return candidate{Format: m, columns: signature.columns(), fields: signature}
		}
	}
	m.Names = list.names()
	return candidate{Format: m, columns: naming.Columns(m.Names), fields: list}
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
