//go:build full

package web_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/train"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/nodetest"
)

// buyers is a table of people in some cities. Few of them have a note.
func buyers(t *testing.T, cities ...string) *dataset.Dataset {
	t.Helper()
	csv := "city,age,note,buys\n"
	for i := range 60 {
		city := cities[i%len(cities)]
		csv += fmt.Sprintf("%s,%d,%s,%t\n", city, 20+i%30, strings.Repeat("old", 1-min(i%5, 1)), (i%30 > 15) != (city == "Graz"))
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{})
	must.NoError(t, err)
	return table
}

// All people of the first node live in Wien, so its model does not use the city.
func TestFormPrefillsConstantColumnThatTeammateUses(t *testing.T) {
	nodes := startNodes(t, buyers(t, "Wien"), 1)
	p := open(t, nodes[0].WebUILink())
	p.wait(`document.getElementById("decided")`)
	others := buyers(t, "Wien", "Graz")
	model, err := train.New(t.Context(), others, train.Options{Kind: "tree"})
	must.NoError(t, err)
	startNode(t, node.Config{Model: model, Groups: centroids.FromDataset(others, 0, model.Card())}, nodes)
	p.see("#fields", "city")
	p.wait(`document.getElementById("value-2").value === "Wien"`)
	p.pick("#value-2", "Graz")
	p.click("#ask")
	p.see("#rounds", "city Graz")
	p.see("#map-x", "city")
	p.clean()
}

// The file of the first node has no column for the pet, so its owner may not know it.
func TestFormShowsTeammateOnlyFeatureEmpty(t *testing.T) {
	var tables []*dataset.Dataset
	for _, rows := range []string{"age,buys\n" + strings.Repeat("20,no\n50,yes\n", 20), "age,pet,buys\n" + strings.Repeat("20,cat,yes\n50,dog,no\n", 20)} {
		table, err := dataset.Read(strings.NewReader(rows), dataset.Options{})
		must.NoError(t, err)
		tables = append(tables, table)
	}
	p := open(t, startNodes(t, tables[0], 1, tables[1])[0].WebUILink())
	p.see("#fields", "pet")
	p.wait(`document.getElementById("value-1").value === ""`)
	p.pick("#value-1", "dog")
	p.click("#ask")
	p.see("#rounds", "pet dog")
	p.clean()
}

func TestAMostlyEmptyColumnBeginsEmpty(t *testing.T) {
	p := open(t, startNodes(t, buyers(t, "Wien", "Graz"), 1)[0].WebUILink())
	p.see("#fields", "old")
	p.wait(`document.getElementById("value-2").value === "" && document.getElementById("value-0").value !== ""`)
}

// Both nodes have the same name, in lower case. The second one has learnt the reverse.
func TestMemberNamesKeepTheirCase(t *testing.T) {
	n := startNodes(t, buyers(t, "Wien"), 1, buyers(t, "Graz"))[0]
	labelled := "age,buys\n"
	for i := range 60 {
		labelled += fmt.Sprintf("%d.5,%t\n", 20+i%30, i%30 > 15)
	}
	password := nodetest.Password(n)
	if _, err := api.NewClient(n.URL(), password).AddTable(t.Context(), api.TestTable{CSV: labelled}); err != nil {
		t.Fatal(err)
	}
	p := open(t, n.WebUILink())
	p.wait(`/` + regexp.QuoteMeta(n.Name()) + ` \(\w+\) scored best/.test(document.getElementById("learning").textContent)`)
}

func TestDateInputKeepsTimeOfDay(t *testing.T) {
	csv := "when,shop\n"
	for i := range 28 * 24 {
		csv += fmt.Sprintf("%02d.03.2024 %02d:00,%s\n", 1+i/24, i%24, map[bool]string{true: "open", false: "closed"}[i%24 >= 8 && i%24 < 20])
	}
	p := open(t, startNodes(t, tableOf(t, csv), 1)[0].URL())
	for when, want := range map[string]string{"2024-03-12T14:00": "open", "2024-03-12T02:00": "closed"} {
		p.pick("#value-0", when)
		p.click("#ask")
		p.see(".asked", when)
		p.see("#decided", want)
	}
}
