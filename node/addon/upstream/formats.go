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

// A format is a request format: one way to encode rows for a model server.
type format interface {
	kind() string   // the kind of server, as shown to users
	batchSize() int // maximum number of rows in one request
	// ask sends the rows and returns the server's decoded JSON answer for each.
	ask(ctx context.Context, base endpoint, b batch) ([]any, error)
}

// ask sends question (see send) and returns the decoded response, whatever its shape.
func (c Client) ask(ctx context.Context, address string, question any) (any, error) {
	reply, err := c.send(ctx, address, "", question)
	if err != nil {
		return nil, err
	}
	return decode(reply), nil
}

// decode parses JSON, keeping numbers as json.Number. A reply that is not JSON is returned as a string.
func decode(reply []byte) (answer any) {
	valid := withoutNaN(reply)
	d := json.NewDecoder(bytes.NewReader(valid))
	d.UseNumber()
	if d.Decode(&answer) != nil || len(bytes.TrimSpace(valid[d.InputOffset():])) > 0 {
		return string(bytes.TrimSpace(reply))
	}
	return answer
}

// withDefaultPath returns base as a string, with path added if base has no path.
func withDefaultPath(base *url.URL, path string) string {
	u := *base
	if u.Path == "" {
		u.Path = path
	}
	return u.String()
}

// serving is the format of TensorFlow Serving and KServe: {"instances":[[5.1,3.5]]}, or {"instances":[{"age":70}]} with names.
type serving struct {
	model string
	hint  string // advice for the user if the server does not know the model name
	names []string
	lists bool // send {"age":[70]}: KServe's own runtimes make a DataFrame of each instance
}

// findServing asks a KServe server for its models, and returns the request format for the first. TensorFlow Serving cannot
// list its models and replies 400, so then the name is guessed.
func findServing(ctx context.Context, base endpoint) serving {
	s := serving{model: "model"} // the name in TensorFlow's examples
	if base.Path != "" {
		return s
	}
	var list struct{ Models []string }
	err := base.Call(ctx, base.JoinPath("/v1/models").String(), "", nil, &list)
	if no := asRefusal(err); no != nil && no.status == http.StatusBadRequest {
		s.hint = fmt.Sprintf("TensorFlow Serving does not list its models; write the URL like %s/v1/models/NAME", base)
	}
	if len(list.Models) > 0 {
		s.model = list.Models[0]
	}
	return s
}

func (serving) kind() string   { return "tf-serving" }
func (serving) batchSize() int { return 1000 }

func (s serving) ask(ctx context.Context, base endpoint, b batch) ([]any, error) {
	address := withDefaultPath(base.URL, "/v1/models/"+url.PathEscape(s.model)+":predict")
	if strings.Contains(base.Path, "/v1/models/") {
		address = WithPathSuffix(*base.URL, ":predict")
	}
	instances := make([]any, len(b.rows))
	for i, row := range b.rows {
		switch {
		case s.names == nil:
			instances[i] = row
		case s.lists:
			instances[i] = newRecord(s.names, row).asColumns()
		default:
			instances[i] = newRecord(s.names, row)
		}
	}
	answer, err := base.ask(ctx, address, map[string]any{"instances": instances})
	if no := asRefusal(err); no != nil && no.status == http.StatusNotFound && s.hint != "" {
		return nil, &refusal{reason: s.hint, kind: explained}
	}
	return splitPredictions(answer, err, len(b.rows))
}

// splitPredictions extracts the answers for n rows from {"predictions":[..]} or a bare list. It passes on a non-nil err.
func splitPredictions(answer any, err error, n int) ([]any, error) {
	if err := cmp.Or(err, errorIn(answer)); err != nil {
		return nil, err
	}
	if object, ok := answer.(map[string]any); ok {
		answer = object["predictions"]
	}
	list, ok := answer.([]any)
	if !ok || len(list) != n {
		return nil, refuse("the server did not return one prediction for each of %d rows", n)
	}
	for i := range list {
		list[i] = []any{list[i]} // wrap it, so that parseAnswer reads [0,1] as one row's scores and not as two labels
	}
	return list, nil
}

// A candidate is a request format to try on a server, with what is known about the server's inputs.
type candidate struct {
	format
	columns   []ml.Column // the columns under the server's names; nil if the format has no names
	fields    fields      // the schema of each column, if the server publishes one
	width     int         // number of values in a row; set when the format is tested
	numbering numbering
	warning   string   // warning for the user if the server gets too many training pictures wrong; see tryPictures
	form      cellForm // see withForm
	verification
}

// is reports whether the candidate's format has type F.
func is[F format](c *candidate) bool {
	_, ok := c.format.(F)
	return ok
}

const maxColumns = 10_000 // limits what a server can declare

// irisNames lists common spellings of the Iris columns. Most small servers come from a course that uses Iris.
var irisNames = [][]string{
	{"sepal_length", "sepal_width", "petal_length", "petal_width"},
	{"sepal length (cm)", "sepal width (cm)", "petal length (cm)", "petal width (cm)"},
}

const azurePath = "/score" // Azure ML's prediction route

// spellings returns the lists of names under which the server may expect the columns. The first has placeholders.
func (s *Server) spellings() [][]string {
	columns := s.Card().Columns
	all := [][]string{numbered("feature", 0, len(columns))}
	add := func(names []string) {
		if !slices.ContainsFunc(all, func(other []string) bool { return slices.Equal(names, other) }) {
			all = append(all, names)
		}
	}
	add(ml.Names(columns))
	inFile := ml.Names(columns)
	for j, c := range columns {
		if k := s.tableIndex(c); k >= 0 {
			inFile[j] = s.table.NameInFile(k)
		}
	}
	add(inFile)
	if len(columns) == 4 && (isNumbered(columns) || ml.ColumnKey(columns[0].Name) == "sepallength") {
		for _, names := range irisNames {
			add(names)
		}
	}
	return all
}

// dataFrameFormats returns the formats of servers that build a DataFrame, and do not describe their input.
func dataFrameFormats(spellings [][]string, server serving) (all []candidate) {
	for _, names := range spellings[1:] {
		for _, f := range []format{
			serving{model: server.model, names: names},
			serving{model: server.model, names: names, lists: true},
			jsonBody{names: names, wrappers: []string{"input"}}, // as in LitServe's examples
			jsonBody{names: names, wrappers: []string{"input", ""}},
			jsonBody{names: names, wrappers: []string{"data", ""}},
		} {
			all = append(all, candidate{format: f, columns: columnsOf(names)})
		}
	}
	return all
}

// commonFormats returns the formats to try, the most common ones first.
func commonFormats(spellings [][]string, server serving) []candidate {
	n := len(spellings[0])
	var all []candidate
	add := func(columns []ml.Column, formats ...format) {
		for _, f := range formats {
			all = append(all, candidate{format: f, columns: columns})
		}
	}
	for _, names := range spellings {
		add(columnsOf(names), query{names: names}, jsonBody{names: names}, jsonBody{names: names, wrappers: []string{""}}, mlflow{names: names})
	}
	add(nil,
		query{names: numbered("feature", 1, n)},
		query{names: numbered("f", 1, n)},
		query{names: numbered("f", 0, n)},
		query{names: slices.Repeat([]string{"features"}, n)},
		query{},
		jsonBody{wrappers: []string{"features"}},
		jsonBody{wrappers: []string{"data", ""}},
		jsonBody{wrappers: []string{""}},
		mlflow{},
		server,
		jsonBody{wrappers: []string{"features", ""}},
		jsonBody{wrappers: []string{"input"}},
		jsonBody{wrappers: []string{"inputs", ""}},
		jsonBody{wrappers: []string{"instances", ""}},
		jsonBody{wrappers: []string{"data"}},
		jsonBody{},
		jsonBody{path: azurePath, wrappers: []string{"data", ""}},
	)
	for _, names := range spellings {
		add(columnsOf(names),
			query{names: names, form: true},
			jsonBody{names: names, wrappers: []string{"features"}},
			jsonBody{path: azurePath, names: names, wrappers: []string{"data", ""}},
			jsonBody{path: azurePath, names: names, wrappers: []string{"Inputs", "data", ""}},
			jsonBody{path: azurePath, names: names, wrappers: []string{"Inputs", "input1", ""}}, // Azure ML Designer
			mlflow{names: names, azure: true},
		)
	}
	return append(all, dataFrameFormats(spellings, server)...)
}

// numbered returns n names such as f0, f1, f2, counting from first.
func numbered(prefix string, first, n int) []string {
	names := make([]string, n)
	for i := range names {
		names[i] = fmt.Sprint(prefix, first+i)
	}
	return names
}

// isNumbered reports whether the columns have only the placeholder names feature0, feature1, ...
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
