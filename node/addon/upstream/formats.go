package upstream

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"caucus/ml"
)

// A format is one way to ask a model server.
type format interface {
	kind() string // for people
	most() int    // how many rows one question may have
	// ask returns what the server says about each row.
	ask(ctx context.Context, base site, rows []ml.Row) ([]any, error)
}

// ask sends a question and returns whatever comes back. Without a question it is a GET.
func (c Client) ask(ctx context.Context, address string, question any) (any, error) {
	reply, err := c.send(ctx, address, "", question)
	if err != nil {
		return nil, err
	}
	return decode(reply), nil
}

// decode reads JSON, with its numbers as they were written. What is no JSON is a text.
func decode(reply []byte) (answer any) {
	valid := withoutNaN(reply)
	d := json.NewDecoder(bytes.NewReader(valid))
	d.UseNumber()
	if d.Decode(&answer) != nil || len(bytes.TrimSpace(valid[d.InputOffset():])) > 0 {
		return string(bytes.TrimSpace(reply))
	}
	return answer
}

// at adds the usual path to a URL that has none.
func at(base *url.URL, path string) string {
	u := *base
	if u.Path == "" {
		u.Path = path
	}
	return u.String()
}

// mlflow posts {"dataframe_split":{"columns":[..],"data":[[..]]}}, or {"inputs":[[..]]} without
// names.
type mlflow struct {
	names []string
	azure bool // there, the table is called input_data
}

func (mlflow) kind() string { return "mlflow" }
func (mlflow) most() int    { return 1000 }

func (m mlflow) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	path, question := "/invocations", map[string]any{"inputs": rows}
	if table := map[string]any{"columns": m.names, "data": rows}; m.azure {
		path, question = azurePath, map[string]any{"input_data": table}
	} else if m.names != nil {
		question = map[string]any{"dataframe_split": table}
	}
	answer, err := base.ask(ctx, at(base.URL, path), question)
	return each(answer, err, len(rows))
}

// serving posts {"instances":[[5.1,3.5]]}, as TensorFlow Serving and KServe want it.
type serving struct {
	model string
	hint  string // what to do if the server does not know the model
}

// findServing asks KServe for the name of its first model. TensorFlow Serving has no such list, and says so.
func findServing(ctx context.Context, base site) serving {
	s := serving{model: "model"} // the name in TensorFlow's examples
	if base.Path != "" {
		return s
	}
	var list struct{ Models []string }
	err := base.Call(ctx, base.JoinPath("/v1/models").String(), "", nil, &list)
	if no := asRefusal(err); no != nil && no.status == http.StatusBadRequest {
		s.hint = fmt.Sprintf("TensorFlow Serving does not tell the names of its models; write the URL like %s/v1/models/NAME", base)
	}
	if len(list.Models) > 0 {
		s.model = list.Models[0]
	}
	return s
}

func (serving) kind() string { return "tf-serving" }
func (serving) most() int    { return 1000 }

func (s serving) ask(ctx context.Context, base site, rows []ml.Row) ([]any, error) {
	address := at(base.URL, "/v1/models/"+url.PathEscape(s.model)+":predict")
	if strings.Contains(base.Path, "/v1/models/") {
		address = EndingIn(*base.URL, ":predict")
	}
	answer, err := base.ask(ctx, address, map[string]any{"instances": rows})
	if no := asRefusal(err); no != nil && no.status == http.StatusNotFound && s.hint != "" {
		return nil, &refusal{reason: s.hint, telling: inWords}
	}
	return each(answer, err, len(rows))
}

// each takes the answers for n rows out of {"predictions":[..]} or a bare list.
func each(answer any, err error, n int) ([]any, error) {
	if err := cmp.Or(err, problemIn(answer)); err != nil {
		return nil, err
	}
	if object, ok := answer.(map[string]any); ok {
		answer = object["predictions"]
	}
	list, ok := answer.([]any)
	if !ok || len(list) != n {
		return nil, refuse("the server did not answer with one prediction for each of %d rows", n)
	}
	for i := range list {
		list[i] = []any{list[i]} // so that it is certainly of one row
	}
	return list, nil
}

// A guess is a format that a server may have.
type guess struct {
	format
	columns   []ml.Column // as the server names them; nil if this format does not tell
	fields    fields      // what the server allows in each column, if it says so
	width     int         // how many values a row has, once the server has answered
	numbering numbering
	misfit    string // the note of tryPictures
}

// Most small servers were written for a course about Iris.
var irisNames = [][]string{
	{"sepal_length", "sepal_width", "petal_length", "petal_width"},
	{"sepal length (cm)", "sepal width (cm)", "petal length (cm)", "petal width (cm)"},
}

const azurePath = "/score" // of Azure ML

// guesses returns the formats to try, the most common ones first.
func guesses(columns []ml.Column, server serving) []guess {
	n := len(columns)
	spellings := [][]string{numbered("feature", 0, n)}
	if !isNumbered(columns) {
		spellings = append(spellings, ml.Names(columns))
	}
	if n == 4 && (isNumbered(columns) || ml.ColumnKey(columns[0].Name) == "sepallength") {
		spellings = slices.CompactFunc(append(spellings, irisNames...), slices.Equal)
	}
	var all []guess
	for _, names := range spellings {
		for _, f := range []format{query{names: names}, body{names: names}, body{names: names, around: []string{""}}, mlflow{names: names}} {
			all = append(all, guess{format: f, columns: columnsOf(names)})
		}
	}
	for _, f := range []format{
		query{names: numbered("feature", 1, n)},
		query{names: numbered("f", 1, n)},
		query{names: numbered("f", 0, n)},
		query{names: slices.Repeat([]string{"features"}, n)},
		query{},
		body{around: []string{"features"}},
		body{around: []string{"data", ""}},
		body{around: []string{""}},
		mlflow{},
		server,
		body{around: []string{"features", ""}},
		body{around: []string{"input"}},
		body{around: []string{"inputs", ""}},
		body{around: []string{"instances", ""}},
		body{around: []string{"data"}},
		body{},
		body{path: azurePath, around: []string{"data", ""}},
	} {
		all = append(all, guess{format: f})
	}
	for _, names := range spellings {
		for _, f := range []format{
			query{names: names, form: true},
			body{names: names, around: []string{"features"}},
			body{path: azurePath, names: names, around: []string{"data", ""}},
			body{path: azurePath, names: names, around: []string{"Inputs", "data", ""}},
			body{path: azurePath, names: names, around: []string{"Inputs", "input1", ""}}, // made with its Designer
			mlflow{names: names, azure: true},
		} {
			all = append(all, guess{format: f, columns: columnsOf(names)})
		}
	}
	return all
}

// numbered returns f0, f1, ...
func numbered(prefix string, first, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprint(prefix, first+i)
	}
	return names
}

// isNumbered reports whether the names of the columns are unknown: feature0, feature1, ...
func isNumbered(columns []ml.Column) bool {
	return slices.Equal(ml.Names(columns), numbered("feature", 0, len(columns)))
}

func columnsOf(names []string) []ml.Column {
	columns := make([]ml.Column, len(names))
	for i, name := range names {
		columns[i].Name = name
	}
	return columns
}
