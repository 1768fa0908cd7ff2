package privacy_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/node/privacy"
	"caucus/node/team"
)

func TestLendingWarningCountsRareCategories(t *testing.T) {
	ward := ml.Column{Text: true, Values: []string{"a", "b", "c"}, Uses: map[string]int{"a": 40, "b": 20, "c": 3}}
	for want, persons := range map[string][]map[string]int{
		"fewer than 10 rows (your model has 1)":                                 nil,
		"fewer than 10 persons (your model has 2)":                              {{"a": 10, "b": 9, "c": 1}},
		"all text categories, even those of a single person (your model has 3)": {nil},
	} {
		card := ml.Card{Columns: []ml.Column{ward}}.CountingPersons(persons)
		if got := privacy.LentModelDisclosure(card, nil, 10); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestPrivacyReportAdviceMatchesNodeSettings(t *testing.T) {
	grouped := func(least int) privacy.Facts {
		return privacy.Facts{Card: team.Card{Card: ml.Card{Least: least}, Groups: &centroids.Set{}}}
	}
	for _, c := range []struct {
		name  string
		facts privacy.Facts
		text  string
		want  bool
	}{
		{"large groups have a cost to stop", grouped(10), "as few as 5 rows, instead of 10", true},
		{"default groups have none", grouped(5), "has a cost", false},
		{"shared labelled rows are passed on", privacy.Facts{Labelled: 3, SharedLabels: 2}, "--labels-from", true},
		{"unshared ones keep their labels", privacy.Facts{Labelled: 3}, "Their labels stay here", true},
		{"local ones are not", privacy.Facts{Switches: privacy.Switches{Here: true}}, "--labels-from", false},
		{"a table can train another model", privacy.Facts{Server: true, HasTable: true}, "model=auto", true},
		{"a server alone cannot", privacy.Facts{Server: true}, "model=auto", false},
		{"nor can a notebook", privacy.Facts{Server: true, HasTable: true, InNotebook: true}, "model=auto", false},
	} {
		t.Run(c.name, func(t *testing.T) {
			c.facts.Again = func(setting, value string) string { return setting + "=" + value }
			if got := fmt.Sprint(c.facts.Report()); strings.Contains(got, c.text) != c.want {
				t.Errorf("want %q to occur: %t, in %s", c.text, c.want, got)
			}
		})
	}
}

func TestPrivacyReportShowsNoUnmeasuredFigure(t *testing.T) {
	for want, columns := range map[string][]ml.Column{
		"values] [name - - ] [town 2 - Ulm]]":           {{Name: "name", Text: true}, {Name: "town", Text: true, Values: []string{"Ulm"}, Hidden: 2}},
		"values] [a 0 0% no range] [b 0 40% no range]]": {{Name: "a"}, {Name: "b", Tells: 40}},
	} {
		facts := privacy.Facts{Card: team.Card{Card: ml.Card{Columns: columns}}, Again: func(_, _ string) string { return "" }}
		if got := fmt.Sprint(facts.Report()); !strings.Contains(got, want) {
			t.Errorf("the table should end with %s: %s", want, got)
		}
	}
}
