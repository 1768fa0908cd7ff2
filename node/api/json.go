package api

import (
	"bytes"
	"encoding/json"
	"strings"
)

// EncodeJSON returns v as one line of JSON, with a final newline, and with &, < and > as they are. Use it for replies and
// command output, and never inside HTML.
func EncodeJSON(v any) ([]byte, error) {
	text, err := json.Marshal(v)
	if err != nil {
		return nil, err
	}
	// Encoder.SetEscapeHTML would miss the output of MarshalJSON methods, such as those of ml.Value and the OpenAPI library.
	if bytes.Contains(text, []byte(`\u00`)) {
		text = []byte(htmlEscapes.Replace(string(text)))
	}
	return append(text, '\n'), nil
}

// The first pair skips an escaped backslash, which may be followed by the letter u.
var htmlEscapes = strings.NewReplacer(`\\`, `\\`, `\u0026`, "&", `\u003c`, "<", `\u003e`, ">")
