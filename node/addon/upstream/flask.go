package upstream

import (
	"bytes"
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"
)

// This file has the request formats of small hand-written servers, such as Flask and FastAPI apps.

// flask has the methods shared by the request formats for hand-written servers. These formats send one row per request,
// because many such servers accept a list of rows but predict only the first.
type flask struct{}

func (flask) kind() string   { return "flask" }
func (flask) batchSize() int { return 1 }

// query is the format GET /predict?feature0=5.1&feature1=3.5. If names is nil, it sends GET /predict?features=5.1,3.5.
type query struct {
	flask
	path  string
	names []string
	post  bool // use POST, with the values still in the query string
	form  bool // POST the values as an HTML form

	fixed url.Values // constant fields added to the form
}

func (q query) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	names, row := q.names, b.rows[0]
	if names == nil {
		var list []string
		for _, v := range row {
			list = append(list, textOf(v))
		}
		names, row = []string{"features"}, []any{strings.Join(list, ",")}
	}
	return askNamed(names, row, func(r record) (any, error) {
		u, question := *base.URL, any(rawBody{formType, []byte(strings.TrimSuffix(r.form()+"&"+q.fixed.Encode(), "&"))})
		if !q.form {
			u.RawQuery, question = strings.TrimPrefix(u.RawQuery+"&"+r.form(), "&"), nil
		}
		if q.post {
			question = struct{}{}
		}
		return base.ask(ctx, withDefaultPath(&u, cmp.Or(q.path, "/predict")), question)
	})
}

// jsonBody is the format that POSTs a row as JSON: {"sepal_length":5.1,"sepal_width":3.5}, or [5.1,3.5] if names is nil.
type jsonBody struct {
	flask
	path  string
	names []string
	// wrappers lists the JSON containers around the row, outermost first: "data" for {"data":ROW}, and "" for [ROW].
	wrappers []string
	fixed    url.Values // constant fields added to the outermost object
	lists    bool       // send {"age":[70]}
}

// isObject reports whether the request body is a JSON object rather than an array.
func (b jsonBody) isObject() bool {
	if len(b.wrappers) > 0 {
		return b.wrappers[0] != ""
	}
	return b.names != nil
}

func (b jsonBody) ask(ctx context.Context, base endpoint, one batch) ([]any, error) {
	post := func(question any) (any, error) {
		for _, name := range slices.Backward(b.wrappers) {
			if name == "" {
				question = []any{question}
			} else {
				question = map[string]any{name: question}
			}
		}
		if b.fixed != nil {
			question = addFields(question, b.fixed)
		}
		return base.ask(ctx, withDefaultPath(base.URL, cmp.Or(b.path, "/predict")), question)
	}
	if b.names != nil {
		return askNamed(b.names, one.rows[0], func(r record) (any, error) {
			if b.lists {
				r = r.asColumns()
			}
			return post(r)
		})
	}
	answer, err := post(one.rows[0])
	return []any{answer}, err
}

// askNamed sends a row as named values. If a row with missing values is refused, it retries without those fields, because
// the server may have defaults for them.
func askNamed(names []string, row []any, ask func(record) (any, error)) ([]any, error) {
	r := newRecord(names, row)
	answer, err := ask(r)
	err = cmp.Or(err, errorIn(answer))
	known := slices.DeleteFunc(r, func(c cell) bool { return c.value == nil })
	if no := asRefusal(err); no != nil && !no.busy && len(known) < len(names) {
		answer, err = ask(known)
	}
	return []any{answer}, err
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
		pairs = append(pairs, slices.Concat(toJSON(c.name), []byte(":"), toJSON(c.value)))
	}
	return slices.Concat([]byte("{"), bytes.Join(pairs, []byte(",")), []byte("}")), nil
}

const formType = "application/x-www-form-urlencoded"

// form returns the record URL-encoded: a=1&b=2.
func (r record) form() string {
	var pairs []string
	for _, c := range r {
		pairs = append(pairs, url.QueryEscape(c.name)+"="+url.QueryEscape(textOf(c.value)))
	}
	return strings.Join(pairs, "&")
}
