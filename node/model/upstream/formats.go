package upstream

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// findServing asks a KServe server for its models, and returns the request format for the first. TensorFlow Serving cannot
// list its models and replies 400, so then the name is guessed.
func findServing(ctx context.Context, base wire.Endpoint) wire.Serving {
	s := wire.Serving{Model: "model"} // the name in TensorFlow's examples
	if base.Path != "" {
		return s
	}
	var list struct{ Models []string }
	err := fetchMetadata(ctx, base, base.JoinPath("/v1/models").String(), nil, &list)
	if no := wire.AsRefusal(err); no != nil && no.Status == http.StatusBadRequest {
		s.Hint = fmt.Sprintf("TensorFlow Serving does not list its models; write the URL like %s://%s/v1/models/NAME",
			base.Scheme, base.Host)
	}
	if len(list.Models) > 0 {
		s.Model = list.Models[0]
	}
	return s
}

// A candidate is a request format to try on a server, with what is known about the server's inputs.
type candidate struct {
	wire.Format
	columns   []ml.Column // the columns under the server's names; nil if the format has no names
	fields    fields      // the schema of each column, if the server publishes one
	width     int         // number of values in a row; set when the format is tested
	numbering numbering
	warning   string        // warning for the user if the server gets too many training pictures wrong; see tryImages
	form      contract.Form // see withForm
	verification
}

// hasRealNames reports whether f follows the server's schema, or is a flat record without placeholder names.
func hasRealNames(f *candidate) bool {
	return f.fields != nil || f.Traits().Flat && !naming.IsNumbered(f.columns)
}

const maxColumns = 10_000 // limits what a server can declare

// irisNames lists common spellings of the Iris columns. Most small servers come from a course that uses Iris.
var irisNames = [][]string{
	{"sepal_length", "sepal_width", "petal_length", "petal_width"},
	{"sepal length (cm)", "sepal width (cm)", "petal length (cm)", "petal width (cm)"},
}

// spellings returns the lists of names under which the server may expect the columns. The first has placeholders.
func (s *Server) spellings() [][]string {
	columns := s.Card().Columns
	all := [][]string{naming.Numbered("feature", 0, len(columns))}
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
	if len(columns) == 4 && (naming.IsNumbered(columns) || ml.ColumnKey(columns[0].Name) == "sepallength") {
		for _, names := range irisNames {
			add(names)
		}
	}
	return all
}

// dataFrameFormats returns the formats of servers that build a DataFrame, and do not describe their input.
func dataFrameFormats(spellings [][]string, server wire.Serving) (all []candidate) {
	for _, names := range spellings[1:] {
		for _, f := range []wire.Format{
			wire.Serving{Model: server.Model, Names: names},
			wire.Serving{Model: server.Model, Names: names, Lists: true},
			wire.JSONBody{Names: names, Wrappers: []string{"input"}}, // as in LitServe's examples
			wire.JSONBody{Names: names, Wrappers: []string{"input", ""}},
			wire.JSONBody{Names: names, Wrappers: []string{"data", ""}},
		} {
			all = append(all, candidate{Format: f, columns: naming.Columns(names)})
		}
	}
	return all
}

// commonFormats returns the formats to try, the most common ones first. An app may accept several and read them
// differently, so another order would change its votes.
func commonFormats(spellings [][]string, server wire.Serving) []candidate {
	n := len(spellings[0])
	var all []candidate
	add := func(columns []ml.Column, formats ...wire.Format) {
		for _, f := range formats {
			all = append(all, candidate{Format: f, columns: columns})
		}
	}
	for _, names := range spellings {
		add(naming.Columns(names), wire.Query{Names: names}, wire.JSONBody{Names: names}, wire.JSONBody{Names: names, Wrappers: []string{""}}, wire.MLflow{Names: names})
	}
	add(nil,
		wire.Query{Names: naming.Numbered("feature", 1, n)},
		wire.Query{Names: naming.Numbered("f", 1, n)},
		wire.Query{Names: naming.Numbered("f", 0, n)},
		wire.Query{Names: slices.Repeat([]string{"features"}, n)},
		wire.Query{},
		wire.JSONBody{Wrappers: []string{"features"}},
		wire.JSONBody{Wrappers: []string{"data", ""}},
		wire.JSONBody{Wrappers: []string{""}},
		wire.MLflow{},
		server,
		wire.JSONBody{Wrappers: []string{"features", ""}},
		wire.JSONBody{Wrappers: []string{"input"}},
		wire.JSONBody{Wrappers: []string{"inputs", ""}},
		wire.JSONBody{Wrappers: []string{"instances", ""}},
		wire.JSONBody{Wrappers: []string{"data"}},
		wire.JSONBody{},
		wire.JSONBody{Path: wire.AzurePath, Wrappers: []string{"data", ""}},
	)
	for _, names := range spellings {
		add(naming.Columns(names),
			wire.Query{Names: names, Form: true},
			wire.JSONBody{Names: names, Wrappers: []string{"features"}},
			wire.JSONBody{Path: wire.AzurePath, Names: names, Wrappers: []string{"data", ""}},
			wire.JSONBody{Path: wire.AzurePath, Names: names, Wrappers: []string{"Inputs", "data", ""}},
			wire.JSONBody{Path: wire.AzurePath, Names: names, Wrappers: []string{"Inputs", "input1", ""}}, // Azure ML Designer
			wire.MLflow{Names: names, Azure: true},
		)
	}
	return append(all, dataFrameFormats(spellings, server)...)
}
