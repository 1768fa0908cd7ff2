package team_test

import (
	"fmt"
	"reflect"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/input"
	"caucus/node/team"
)

// A usual question skips all reading. So reading must not change it for any voter.
func TestIsUsualOnlyIfNoVoterNeedsConversion(t *testing.T) {
	column := func(c ml.Column) func(ana, bo, cy *mate) {
		return func(_, _, cy *mate) { c.Name, cy.card.Groups = "weight", nil; cy.card.Columns[0] = c }
	}
	alike := func(_, _, _ *mate) {}
	words := func(ana, bo, cy *mate) {
		for _, m := range []*mate{ana, bo, cy} {
			m.card.Columns[0], m.card.Groups = ml.Column{Name: "weight", Text: true, Values: []string{"low", "high"}}, nil
		}
	}
	for _, c := range []struct {
		name, value string
		usual       bool
		change      func(ana, bo, cy *mate)
	}{
		{"a number", "70", true, alike},
		{"a gap", "", true, alike},
		{"far from all rows", "7000", false, alike},
		{"with a unit", "70 kg", false, alike},
		{"all know it", "60.5", true, column(ml.Column{Min: 60, Max: 61, Typical: 60})},
		{"only the others know it", "80", false, column(ml.Column{Min: 60, Max: 61, Typical: 60})},
		{"one has fractions", "0.7", false, column(ml.Column{Min: 40, Max: 90, Typical: 60, Form: table.Form{Percent: true, Fractions: true}})},
		{"one has words", "70", false, column(ml.Column{Text: true, Values: []string{"low"}})},
		{"one has another spelling", "70", false, func(_, _, cy *mate) { cy.card.Columns[0].Name = "Weight" }},
		{"one has another task", "70", true, func(_, _, cy *mate) { cy.card.Columns[0].Name = "size" }},
		{"one has no card yet", "70", true, func(_, _, cy *mate) { cy.noCard = true }},
		{"a word", "low", true, words},
		{"a new word", "huge", false, words},
		{"a number among words", "70", false, words},
	} {
		v := build(c.change)
		asked := input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Parse(c.value)}}}
		if got := v.NeedsNoConversion(asked); got != c.usual {
			t.Errorf("%s: usual is %v", c.name, got)
		}
		for i, m := range v.Voters {
			if c.usual && m.CanVote() && (!reflect.DeepEqual(v.Similarity().RowsFor(i, asked), asked.Values) || (&ml.Checker{Column: &m.Columns[0]}).Check(asked.Values[0][0]) != "") {
				t.Errorf("%s: %s reads it as %v", c.name, m.Name, v.Similarity().RowsFor(i, asked))
			}
		}
	}
}

func TestValueInTeammatesRangeIsClampedForMember(t *testing.T) {
	v := build(func(_, _, cy *mate) { cy.card.Columns[0] = ml.Column{Name: "weight", Min: 60, Max: 61, Typical: 60} })
	for asked, want := range map[float64]float64{62: 62, 80: 66, 20: 55, 7000: 7000} {
		got := v.Similarity().RowsFor(2, input.Rows{Names: v.Self.Names, Values: []ml.Row{{ml.Number(asked)}}})
		if got[0][0] != ml.Number(want) {
			t.Errorf("for %v, cy gets %v, want %v", asked, got[0][0], want)
		}
	}
}

func TestLackingIsLinearInColumns(t *testing.T) {
	const count = 1000
	asked := input.NewNames([]string{"Sex"})
	p := team.Profile{}
	p.Columns = []ml.Column{{Name: "sex_female", Max: 1}}
	for j := range count {
		asked.Add(fmt.Sprint("gene_", j))
		p.Columns = append(p.Columns, ml.Column{Name: fmt.Sprint("probe_", j), Max: 9})
	}
	p.Names = input.NamesOf(p.Columns)
	var lacking []int
	allocations := testing.AllocsPerRun(1, func() { lacking = p.Lacking(asked) })
	if len(lacking) != count || lacking[0] != 1 || allocations > 20*count {
		t.Errorf("%d columns are lacking, after %.0f allocations", len(lacking), allocations)
	}
}
