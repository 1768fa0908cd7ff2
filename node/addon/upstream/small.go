package upstream

import (
	"bytes"
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"caucus/ml"
)

// This file asks the small servers that people write with Flask or FastAPI.

// flask is what small servers have in common. They answer one row at a time: many read a list
// of rows, but answer for the first one only.
type flask struct{}

func (flask) kind() string { return "flask" }
func (flask) most() int    { return 1 }

// query asks GET /predict?feature0=5.1&feature1=3.5, or with other names. Without names it asks
// GET /predict?features=5.1,3.5.
type query struct {
	flask
	path  string
	names []string
	post  bool // some servers want a POST without a body
	form  bool // or the values in the body, as a web page sends them

	fixed url.Values // more fields of the form
}

func (q query) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	names, row := q.names, rows[0]
	if names == nil {
		var list []string
		for _, v := range row {
			list = append(list, v.String())
		}
		names, row = []string{"features"}, ml.Row{ml.Text(strings.Join(list, ","))}
	}
	return askNamed(names, row, func(r record) (any, error) {
		u, question := *base.URL, any(encoded{formType, []byte(strings.TrimSuffix(r.form()+"&"+q.fixed.Encode(), "&"))})
		if !q.form {
			u.RawQuery, question = strings.TrimPrefix(u.RawQuery+"&"+r.form(), "&"), nil
		}
		if q.post {
			question = struct{}{}
		}
		return base.ask(ctx, at(&u, cmp.Or(q.path, "/predict")), question)
	})
}

// body posts a row in JSON: {"sepal_length":5.1,"sepal_width":3.5}, or [5.1,3.5] without names.
type body struct {
	flask
	path  string
	names []string
	// What is around the row, from the outside: "data" for {"data":ROW}, and "" for [ROW].
	around []string
	fixed  url.Values // more fields of the outermost object
}

// isObject reports whether the question is an object, and no list.
func (b body) isObject() bool {
	if len(b.around) > 0 {
		return b.around[0] != ""
	}
	return b.names != nil
}

func (b body) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	post := func(question any) (any, error) {
		for _, name := range slices.Backward(b.around) {
			if name == "" {
				question = []any{question}
			} else {
				question = map[string]any{name: question}
			}
		}
		if b.fixed != nil {
			question = addFields(question, b.fixed)
		}
		return base.ask(ctx, at(base.URL, cmp.Or(b.path, "/predict")), question)
	}
	if b.names != nil {
		return askNamed(b.names, rows[0], func(r record) (any, error) { return post(r) })
	}
	answer, err := post(rows[0])
	return []any{answer}, err
}

// askNamed asks about a row. If the server refuses its unknown values, it asks again without them: the server may have
// defaults for them.
func askNamed(names []string, row ml.Row, ask func(record) (any, error)) ([]any, error) {
	r := make(record, len(names))
	for i, name := range names {
		r[i] = cell{name, row[i]}
	}
	answer, err := ask(r)
	err = cmp.Or(err, problemIn(answer))
	known := slices.DeleteFunc(r, func(c cell) bool { return c.value.IsUnknown() })
	if no := asRefusal(err); no != nil && !no.busy && len(known) < len(names) {
		answer, err = ask(known)
	}
	return []any{answer}, err
}

// A record is a row with names. It keeps their order, because many apps take list(data.values()).
type record []cell

type cell struct {
	name  string
	value ml.Value
}

func (r record) MarshalJSON() ([]byte, error) {
	var pairs [][]byte
	for _, c := range r {
		pairs = append(pairs, slices.Concat(show(c.name), []byte(":"), show(c.value)))
	}
	return slices.Concat([]byte("{"), bytes.Join(pairs, []byte(",")), []byte("}")), nil
}

const formType = "application/x-www-form-urlencoded"

// form writes a record as in a URL: a=1&b=2.
func (r record) form() string {
	var pairs []string
	for _, c := range r {
		pairs = append(pairs, url.QueryEscape(c.name)+"="+url.QueryEscape(c.value.String()))
	}
	return strings.Join(pairs, "&")
}
