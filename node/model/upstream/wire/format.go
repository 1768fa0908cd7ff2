// Package wire sends rows to a model server. It has the HTTP client, and one [Format] for each kind of request. It
// neither chooses a format nor interprets a reply.
package wire

import (
	"context"
	"encoding/json"
	"fmt"
	"net/url"

	"caucus/ml"
)

// A Format is a request format: one way to encode rows for a model server.
type Format interface {
	Kind() string   // the kind of server, as shown to users
	BatchSize() int // maximum number of rows in one request
	Traits() Traits
	// Ask sends the rows and returns the server's reply for each.
	Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error)
}

// Traits say how a format differs from others. The zero value is that of a protocol with typed values.
type Traits struct {
	SelfDescribing bool // the server publishes its model card, converts values itself, and replies in a known shape
	Stated         bool // the owner has stated the request, with the types and the order of its values
	TextOnly       bool // every value is sent as text, as in a URL
	Flat           bool // the row is not wrapped in another object or list
	GenericNames   bool // the server's names for its inputs are often no feature names, such as input-0
	Serial         bool // the server predicts for one request at a time
}

// withDefaultPath returns base as a string, with path added if base has no path.
func withDefaultPath(base *url.URL, path string) string {
	u := *base
	if u.Path == "" {
		u.Path = path
	}
	return u.String()
}

// A Batch is the content of one request.
type Batch struct {
	Inputs []ml.Input // one for each column
	Rows   [][]any    // values as ml.Input.Convert returns them
}

// Slice returns the rows from start up to end.
func (b Batch) Slice(start, end int) Batch { return Batch{b.Inputs, b.Rows[start:end]} }

// TextOf formats a value for a URL or a form.
func TextOf(value any) string {
	switch value.(type) {
	case string, int64, json.Number:
		return fmt.Sprint(value)
	}
	return ValueOf(value).String()
}

// ValueOf converts a JSON scalar.
func ValueOf(x any) (v ml.Value) {
	_ = v.UnmarshalJSON(ToJSON(x)) // on error, v stays a missing value
	return v
}
