package team_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/modeltest"
	"caucus/ml/table"
	"caucus/node/team"
)

func TestPercentAndFractionVotesUseQueriedNodesUnit(t *testing.T) {
	upTo := func(most float64, percent bool) *ml.NumberCard {
		return &ml.NumberCard{Max: most, Typical: most / 2, Most: most / 10, Form: table.Form{Percent: percent}}
	}
	for _, c := range []struct {
		name     string
		own, its *ml.NumberCard
		want     string // the member's vote, its margin, and its converted labelled answer 0.5 or 50
	}{
		{"fractions", upTo(30, true), upTo(0.4, false), "20 4 50%"},
		{"percentages", upTo(0.4, false), upTo(30, true), "0.15 0.03 0.5"},
		{"percentages without a sign", upTo(30, true), upTo(40, false), "20 4 50"},
		{"small ones without a sign", upTo(900, true), upTo(60, false), "30 6 50"},
		{"small ones with a sign", upTo(30, true), upTo(0.4, true), "0.2 0.04 0.5"},
		{"tiny ones", upTo(0.8, true), upTo(0.4, false), "0.2 0.04 0.5"},
		{"no percentages", upTo(30, false), upTo(0.4, false), "0.2 0.04 0.5, excluded"},
	} {
		v := build(func(ana, bo, cy *mate) {
			ana.card.Labels, ana.card.Number, bo.gone = nil, c.own, true
			cy.card.Labels, cy.card.Number = nil, c.its
		})
		cy := v.Member("cy")
		card := cy.Original().Card
		typical := modeltest.Fake(card, modeltest.Always(ml.Prediction{Number: card.Number.Typical}))
		copied := cy.VotingWith(&team.LentModel{Model: typical})
		votes, err := copied.Vote(t.Context(), []ml.Row{{ml.Number(60)}}, 0)
		if err != nil {
			t.Fatal(c.name, err)
		}
		answer := map[bool]string{true: "0.5", false: "50"}[c.its.Max < 1]
		got := fmt.Sprintf("%.4g %.4g %s", votes[0].Number, votes[0].Margin, cy.ConvertTarget(answer))
		if cy.OtherTask != "" {
			got += ", excluded"
		}
		if got != c.want {
			t.Errorf("%s: got %s, want %s", c.name, got, c.want)
		}
	}
}

func TestClassesMatchAcrossUnitsAndSpellings(t *testing.T) {
	for _, c := range []struct {
		own, its string
		want     string
	}{
		{"10% 7%", "0.07 0.1 0.5", "votes with [2 0 1] of [10% 50% 7%]"},
		{"0.07 0.1", "10% 7%", "votes with [1 0] of [0.07 0.1]"},
		{"10% none", "0.1 none", "votes with [0 1] of [10% none]"},
		{"20% 50%", "0 1", "its classes are 0, 1"},
		{"E e", "E e", "votes with [0 1] of [E e]"},
	} {
		v := build(func(ana, bo, cy *mate) {
			ana.card.Labels, bo.gone = strings.Fields(c.own), true
			cy.card.Labels = strings.Fields(c.its)
		})
		if got := describe(v.Member("cy")); !strings.HasPrefix(got, c.want) {
			t.Errorf("%s beside %s: got %q, want %q", c.its, c.own, got, c.want)
		}
	}
}
