package consensus_test

import (
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/input"
	"caucus/node/team"
)

// appAlone returns a team of one model without a table. Its card lists the regions, and has only the name of sex.
func appAlone(kind string) *team.View {
	columns := []ml.Column{{Name: "region", Text: true, Values: []string{"EU", "AS"}, Tells: 80}, {Name: "sex"}}
	appCard := ml.Card{Kind: kind, Target: "answer", Labels: []string{"no", "yes"}, Columns: columns}
	app := modeltest.Fake(appCard, modeltest.Always(ml.Prediction{}))
	card := team.NewProfile(team.Card{Card: appCard}, 0, app)
	self := cluster.Member{ID: "a", Name: "ana", Online: true}
	return team.Build(team.Facts{Self: self, Cards: map[identity.ID]*team.Profile{"a": card}})
}

func TestServerFeatureWithNACategoryIsNotReportedMissing(t *testing.T) {
	for _, c := range []struct {
		kind, region string
		lacks        bool
		notes        int
	}{
		{"flask", "NA", false, 0},
		{"flask", "Mars", true, 1},
		{"onnx", "NA", true, 2},
	} {
		v := appAlone(c.kind)
		rows := input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.ParseCell(c.region), ml.ParseCell("female")}}}
		got := replyTo(t, consensus.Ask(t.Context(), v, rows, consensus.Options{}))
		if slices.Contains(got.Votes[0].Lacks, "region") != c.lacks || len(got.Notes) != c.notes {
			t.Errorf("%+v: lacks %v, notes %q", c, got.Votes[0].Lacks, got.Notes)
		}
	}
}

func TestNoteSaysNAMarkersReachServerAsMissingValues(t *testing.T) {
	v := appAlone("flask")
	for csv, want := range map[string]string{
		"region,sex\nNA,female\nEU,?\n": "cells such as NA in region and sex go to ana as missing values",
		"region,sex\n,1\nEU,NA\n":       "", // an empty cell, and a marker among numbers
	} {
		file, err := input.Open(v.Self.Card.Card, csv, nil)
		must.NoError(t, err)
		chunk, err := file.Next()
		must.NoError(t, err)
		notes := notesOn(consensus.Ask(t.Context(), v, chunk.Rows, consensus.Options{Method: api.Majority}))
		if got, _, _ := strings.Cut(strings.Join(notes, "|"), ". "); got != want || len(notes) > 1 {
			t.Errorf("%q: %q", csv, notes)
		}
	}
}

// described is a confident classifier with the given columns and facts.
type described struct {
	says
	columns []ml.Column
	facts   *ml.Facts
}

func (d described) Card() ml.Card {
	card := d.says.Card()
	card.Columns, card.Facts = d.columns, d.facts
	return card
}

// askNamed sends one row by name, alone or as a list.
func askNamed(t *testing.T, v *team.View, row map[string]ml.Value, isList bool) *api.Consensus {
	t.Helper()
	features := []api.Features{{ByName: row}}
	rows, err := input.Read(v.Self.Card.Card, v.Self.Names, features)
	must.NoError(t, err)
	if isList {
		rows.MarkAsList(features)
	}
	return replyTo(t, consensus.Ask(t.Context(), v, rows, consensus.Options{WaitAll: true}))
}

func TestARareCategoryDoesNotHideANewOne(t *testing.T) {
	for _, c := range []struct {
		hidden      int
		value, want string
	}{
		{0, "barn", `unknown category "barn" for type: choose one of flat, house`},
		{1, "barn", `the category "barn" of type is rare or absent in the training data`},
		{1, "Flat", ""},
		{3, "barn", ""}, // most categories are rare, as with towns
	} {
		column := ml.Column{Name: "type", Text: true, Values: []string{"flat", "house"}, Hidden: c.hidden}
		v := viewOf(0, described{says: 0.9, columns: []ml.Column{column}})
		got := askNamed(t, v, map[string]ml.Value{"type": ml.ParseCell(c.value)}, false)
		if strings.Join(got.Notes, "|") != c.want {
			t.Errorf("%+v: got %q", c, got.Notes)
		}
	}
}

func TestANoteNamesTheMostFrequentNewCategory(t *testing.T) {
	for hidden := range 2 {
		column := ml.Column{Name: "type", Text: true, Values: []string{"flat", "house"}, Hidden: hidden}
		v := viewOf(0, described{says: 0.9, columns: []ml.Column{column}})
		rows := input.Rows{Names: v.Self.Names}
		for cell := range strings.FieldsSeq("flat barn flat hose flat hose flat") {
			rows.Values = append(rows.Values, ml.Row{ml.ParseCell(cell)})
		}
		notes := notesOn(consensus.Ask(t.Context(), v, rows, consensus.Options{}))
		if len(notes) != 1 || !strings.Contains(notes[0], `"hose"`) {
			t.Errorf("with %d rare categories: %q", hidden, notes)
		}
	}
}

func TestADecodedOneHotColumnIsNotCalledUnknown(t *testing.T) {
	v := viewOf(0, described{says: 0.9, columns: []ml.Column{{Name: "house_type", Text: true, Values: []string{"flat", "barn"}}}})
	notes := askNamed(t, v, map[string]ml.Value{"house_type_flat": ml.Number(1), "house_type_tent": ml.Number(0)}, true).Notes
	if len(notes) != 2 || !strings.Contains(notes[0], `"house_type_flat" were decoded`) || !strings.Contains(notes[1], "house_type_tent") {
		t.Errorf("got %q", notes)
	}
}

func TestAListOfRowsMustNameEveryFeature(t *testing.T) {
	v := viewOf(0, described{says: 0.9, columns: []ml.Column{{Name: "x", Max: 100}, {Name: "y", Max: 100}}})
	for _, c := range []struct {
		row           map[string]ml.Value
		isList, warns bool
	}{
		{map[string]ml.Value{"x": ml.Number(1)}, true, true},
		{map[string]ml.Value{"x": ml.Number(1)}, false, false},
		{map[string]ml.Value{"x": ml.Number(1), "y": {}}, true, false},
	} {
		notes := askNamed(t, v, c.row, c.isList).Notes
		if strings.Contains(strings.Join(notes, "|"), "needs y") != c.warns {
			t.Errorf("%+v: got %q", c, notes)
		}
	}
}

func TestAnUnmeasuredModelIsNotConfidentWithoutATeammatesKeyFeature(t *testing.T) {
	columns := []ml.Column{{Name: "x", Max: 100}, {Name: "y", Max: 100}}
	measured := described{0.9, columns, &ml.Facts{Relies: []ml.Reliance{{Column: "y", Loss: 0.9}}}}
	for name, c := range map[string]struct {
		other described
		doubt string
	}{
		"unmeasured":              {described{0.9, columns, nil}, "the models rely on y, which is missing"},
		"measured not to need it": {described{0.9, columns, &ml.Facts{}}, ""},
		"trained without it":      {described{0.9, columns[:1], nil}, ""},
	} {
		got := askNamed(t, viewOf(0, measured, c.other), map[string]ml.Value{"x": ml.Number(10)}, false)
		if got.Doubt != c.doubt {
			t.Errorf("%s: the doubt is %q, want %q", name, got.Doubt, c.doubt)
		}
	}
}
