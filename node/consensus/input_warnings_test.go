package consensus_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	"caucus/cluster"
	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/consensus"
	"caucus/node/question"
	"caucus/node/team"
)

// app is a model without a table. Its card lists the regions, and has only the name of sex.
type app struct{ kind string }

func (a app) Card() ml.Card {
	columns := []ml.Column{{Name: "region", Text: true, Values: []string{"EU", "AS"}, Tells: 80}, {Name: "sex"}}
	return ml.Card{Kind: a.kind, Target: "answer", Labels: []string{"no", "yes"}, Columns: columns}
}

func (app) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	return make([]ml.Prediction, len(rows)), nil
}

func (a app) alone() *team.View {
	card := team.NewProfile(team.Card{Card: a.Card(), Format: team.CardFormat}, 0, a)
	self := cluster.Member{ID: "a", Name: "ana", Online: true}
	return team.Build(team.Facts{Self: self, Cards: map[identity.ID]*team.Profile{"a": card}})
}

func TestAServerIsNotSaidToLackTextThatItGets(t *testing.T) {
	for _, c := range []struct {
		kind, region string
		lacks        bool
		notes        int
	}{
		{"flask", "NA", false, 0},
		{"flask", "Mars", true, 1},
		{"onnx", "NA", true, 2},
	} {
		v := app{c.kind}.alone()
		rows := question.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.ParseCell(c.region), ml.ParseCell("female")}}}
		got := consensus.Ask(t.Context(), v, rows, consensus.Options{}).Consensus
		if slices.Contains(got.Votes[0].Lacks, "region") != c.lacks || len(got.Notes) != c.notes {
			t.Errorf("%+v: lacks %v, notes %q", c, got.Votes[0].Lacks, got.Notes)
		}
	}
}

func TestANoteSaysHowAServerGetsTheMarkersInAFile(t *testing.T) {
	v := app{"flask"}.alone()
	for csv, want := range map[string]string{
		"region,sex\nNA,female\nEU,?\n": "cells such as NA in region and sex go to ana as missing values",
		"region,sex\n,1\nEU,NA\n":       "", // an empty cell, and a marker among numbers
	} {
		file, err := question.Open(v.Self.Card.Card, csv, nil)
		if err != nil {
			t.Fatal(err)
		}
		chunk, err := file.Next()
		if err != nil {
			t.Fatal(err)
		}
		notes := consensus.Ask(t.Context(), v, chunk.Rows, consensus.Options{}).Notes()
		if got, _, _ := strings.Cut(strings.Join(notes, "|"), ". "); got != want || len(notes) > 1 {
			t.Errorf("%q: %q", csv, notes)
		}
	}
}
