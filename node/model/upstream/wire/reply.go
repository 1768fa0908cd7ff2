package wire

import (
	"bytes"
	"cmp"
	"encoding/json"
	"unicode/utf8"
)

// A Reply is what a server returned for one row.
type Reply struct {
	Value    any      // the decoded JSON, with json.Number for numbers, or else the text
	Outputs  []Output // set if the protocol names its outputs
	Redirect string   // the path to which the request was last redirected, or ""

	body []byte // nil if the reply was cut out of a batch
}

// An Output is one of several values that a Gradio function or a model with tensors returns.
type Output struct {
	Name     string
	IsTensor bool // Reply.Value has it under its name; otherwise it is an item of the list "data"
}

// NewReply decodes the body of a response.
func NewReply(body []byte) Reply {
	if isBinary(body) {
		return Reply{Value: binaryData, body: body}
	}
	return Reply{Value: Decode(body), body: body}
}

// binaryData stands for a reply such as an image, which must not be printed.
const binaryData = "(binary data)"

func isBinary(body []byte) bool { return bytes.IndexByte(body, 0) >= 0 && !utf8.Valid(body) }

// Text returns the reply as the server wrote it.
func (r Reply) Text() string {
	if r.body != nil {
		return string(r.body)
	}
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(r.Value) // it was decoded from JSON
	return text.String()
}

// Size returns the length of Text.
func (r Reply) Size() int {
	if r.body != nil {
		return len(r.body)
	}
	return len(r.Text())
}

// IsPage reports whether the reply is HTML.
func (r Reply) IsPage() bool { return isHTML(r.body) }

// IsJSON reports whether Text returns JSON.
func (r Reply) IsJSON() bool {
	_, isText := r.Value.(string)
	return !isText || json.Valid(r.body)
}

// ToJSON encodes a value that is known to be valid.
func ToJSON(value any) []byte {
	b, _ := json.Marshal(value)
	return b
}

// Decode parses JSON, keeping numbers as json.Number. A reply that is not JSON is returned as a string.
func Decode(reply []byte) (value any) {
	valid := WithoutNaN(reply)
	d := json.NewDecoder(bytes.NewReader(valid))
	d.UseNumber()
	if d.Decode(&value) != nil || len(bytes.TrimSpace(valid[d.InputOffset():])) > 0 {
		return string(bytes.TrimSpace(reply))
	}
	return value
}

// predictionsIn returns the n items of {"predictions":[..]} or of a bare list. It passes on a non-nil err.
func predictionsIn(r Reply, err error, n int) ([]any, error) {
	if err := cmp.Or(err, ErrorIn(r.Value)); err != nil {
		return nil, err
	}
	value := r.Value
	if object, ok := value.(map[string]any); ok {
		value = object["predictions"]
	}
	list, ok := value.([]any)
	if !ok || len(list) != n {
		return nil, Refuse("the server did not return one prediction for each of %d rows", n)
	}
	return list, nil
}

// splitPredictions is like predictionsIn, but returns the reply that each row would have got alone.
func splitPredictions(r Reply, err error, n int) ([]Reply, error) {
	list, err := predictionsIn(r, err, n)
	_, isObject := r.Value.(map[string]any)
	replies := make([]Reply, len(list))
	for i := range list {
		replies[i].Value = list[i : i+1]
		if isObject {
			replies[i].Value = map[string]any{"predictions": list[i : i+1]}
		}
	}
	return replies, err
}
