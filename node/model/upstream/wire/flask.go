package wire

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"net/url"
	"slices"
	"strings"
)

// addFields encodes question, which must be a JSON object, and appends fields to it. A value that is valid JSON, such as 2
// or true, is sent unquoted, and any other as a string.
func addFields(question any, fields url.Values) json.RawMessage {
	object := ToJSON(question)
	for _, name := range slices.Sorted(maps.Keys(fields)) {
		value := []byte(fields.Get(name))
		if !json.Valid(value) {
			value = ToJSON(fields.Get(name))
		}
		object = object[:len(object)-1]
		if len(object) > 1 { // the object is empty if all of the row's values are missing
			object = append(object, ',')
		}
		object = slices.Concat(object, ToJSON(name), []byte(":"), value, []byte("}"))
	}
	return object
}

// flask has the methods shared by the request formats for hand-written servers. These formats send one row per request,
// because many such servers accept a list of rows but predict only the first.
type flask struct{}

// Kind implements Format.
func (flask) Kind() string { return "flask" }

// BatchSize implements Format.
func (flask) BatchSize() int { return 1 }

// Query is the format GET /predict?feature0=5.1&feature1=3.5. If names is nil, it sends GET /predict?features=5.1,3.5.
type Query struct {
	flask
	Path  string
	Names []string
	Post  bool // use POST, with the values still in the query string
	Form  bool // POST the values as an HTML form

	Fixed url.Values // constant fields added to the form
}

// Traits implements Format.
func (Query) Traits() Traits { return Traits{TextOnly: true, Flat: true} }

// Ask implements Format.
func (q Query) Ask(ctx context.Context, base Endpoint, b Batch) ([]Reply, error) {
	names, row := q.Names, b.Rows[0]
	if names == nil {
		var list []string
		for _, v := range row {
			list = append(list, TextOf(v))
		}
		names, row = []string{"features"}, []any{strings.Join(list, ",")}
	}
	return askNamed(names, row, func(r record) (Reply, error) {
		u, question := *base.URL, any(rawBody{FormType, []byte(strings.TrimSuffix(r.form()+"&"+q.Fixed.Encode(), "&"))})
		if !q.Form {
			u.RawQuery, question = strings.TrimPrefix(u.RawQuery+"&"+r.form(), "&"), nil
		}
		if q.Post {
			question = struct{}{}
		}
		return base.fetch(ctx, withDefaultPath(&u, cmp.Or(q.Path, "/predict")), question)
	})
}

// JSONBody is the format that POSTs a row as JSON: {"sepal_length":5.1,"sepal_width":3.5}, or [5.1,3.5] if names is nil.
type JSONBody struct {
	flask
	Path  string
	Names []string
	// wrappers lists the JSON containers around the row, outermost first: "data" for {"data":ROW}, and "" for [ROW].
	Wrappers []string
	Fixed    url.Values // constant fields added to the outermost object
	Lists    bool       // send {"age":[70]}
}

// IsObject reports whether the request body is a JSON object rather than an array.
func (b JSONBody) IsObject() bool {
	if len(b.Wrappers) > 0 {
		return b.Wrappers[0] != ""
	}
	return b.Names != nil
}

// Traits implements Format.
func (b JSONBody) Traits() Traits { return Traits{Flat: b.Wrappers == nil} }

// Ask implements Format.
func (b JSONBody) Ask(ctx context.Context, base Endpoint, one Batch) ([]Reply, error) {
	post := func(question any) (Reply, error) {
		for _, name := range slices.Backward(b.Wrappers) {
			if name == "" {
				question = []any{question}
			} else {
				question = map[string]any{name: question}
			}
		}
		if b.Fixed != nil {
			question = addFields(question, b.Fixed)
		}
		return base.fetch(ctx, withDefaultPath(base.URL, cmp.Or(b.Path, "/predict")), question)
	}
	if b.Names != nil {
		return askNamed(b.Names, one.Rows[0], func(r record) (Reply, error) {
			if b.Lists {
				r = r.asColumns()
			}
			return post(r)
		})
	}
	answer, err := post(one.Rows[0])
	return []Reply{answer}, err
}

// askNamed sends a row as named values. If a row with missing values is refused, it retries without those fields, because
// the server may have defaults for them.
func askNamed(names []string, row []any, ask func(record) (Reply, error)) ([]Reply, error) {
	r := newRecord(names, row)
	answer, err := ask(r)
	known := slices.DeleteFunc(r, func(c cell) bool { return c.value == nil })
	if no := AsRefusal(cmp.Or(err, ErrorIn(answer.Value))); no != nil && !no.Busy && len(known) < len(names) {
		answer, err = ask(known)
	}
	return []Reply{answer}, err
}

// A record is a row of named values. Unlike a map it preserves their order, because many apps use list(data.values()).
type record []cell

type cell struct {
	name  string
	value any
}

func newRecord(names []string, row []any) record {
	r := make(record, len(names))
	for i, name := range names {
		r[i] = cell{name, row[i]}
	}
	return r
}

// asColumns returns the record as a table with one row, in which each value is a list.
func (r record) asColumns() record {
	columns := make(record, len(r))
	for i, c := range r {
		columns[i] = cell{c.name, []any{c.value}}
	}
	return columns
}

func (r record) MarshalJSON() ([]byte, error) {
	var pairs [][]byte
	for _, c := range r {
		pairs = append(pairs, slices.Concat(ToJSON(c.name), []byte(":"), ToJSON(c.value)))
	}
	return slices.Concat([]byte("{"), bytes.Join(pairs, []byte(",")), []byte("}")), nil
}

const FormType = "application/x-www-form-urlencoded"

// form returns the record URL-encoded: a=1&b=2.
func (r record) form() string {
	var pairs []string
	for _, c := range r {
		pairs = append(pairs, url.QueryEscape(c.name)+"="+url.QueryEscape(TextOf(c.value)))
	}
	return strings.Join(pairs, "&")
}
