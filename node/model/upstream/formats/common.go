package formats

import (
	"slices"

	"caucus/ml"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

const maxColumns = 10_000 // limits what a server can declare

// irisNames lists common spellings of the Iris columns. Most small servers come from a course that uses Iris.
var irisNames = [][]string{
	{"sepal_length", "sepal_width", "petal_length", "petal_width"},
	{"sepal length (cm)", "sepal width (cm)", "petal length (cm)", "petal width (cm)"},
}

// Spellings returns the lists of names under which a server may expect the columns. The first has placeholders. inFile
// has their names as the training table's file spells them.
func Spellings(columns []ml.Column, inFile []string) [][]string {
	all := [][]string{naming.Numbered("feature", 0, len(columns))}
	add := func(names []string) {
		if !slices.ContainsFunc(all, func(other []string) bool { return slices.Equal(names, other) }) {
			all = append(all, names)
		}
	}
	add(ml.Names(columns))
	add(inFile)
	if len(columns) == 4 && (naming.IsNumbered(columns) || ml.ColumnKey(columns[0].Name) == "sepallength") {
		for _, names := range irisNames {
			add(names)
		}
	}
	return all
}

// common returns the formats to try, the most common ones first. An app may accept several and read them
// differently, so another order would change its votes.
func common(spellings [][]string, server wire.Serving) []Candidate {
	n := len(spellings[0])
	var all []Candidate
	add := func(columns []ml.Column, formats ...wire.Format) {
		for _, f := range formats {
			all = append(all, Candidate{Format: f, Columns: columns})
		}
	}
	for _, names := range spellings {
		add(naming.Columns(names),
			wire.Query{Names: names},
			wire.JSONBody{Names: names},
			wire.JSONBody{Names: names, Wrappers: []string{""}},
			wire.MLflow{Names: names},
		)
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

// dataFrameFormats returns the formats of servers that build a DataFrame, and do not describe their input.
func dataFrameFormats(spellings [][]string, server wire.Serving) (all []Candidate) {
	for _, names := range spellings[1:] {
		for _, f := range []wire.Format{
			wire.Serving{Model: server.Model, Names: names},
			wire.Serving{Model: server.Model, Names: names, Lists: true},
			wire.JSONBody{Names: names, Wrappers: []string{"input"}}, // as in LitServe's examples
			wire.JSONBody{Names: names, Wrappers: []string{"input", ""}},
			wire.JSONBody{Names: names, Wrappers: []string{"data", ""}},
		} {
			all = append(all, Candidate{Format: f, Columns: naming.Columns(names)})
		}
	}
	return all
}
