package ml_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/table"
)

func TestConvertToDeclaredType(t *testing.T) {
	fromJSON := func(text string) (v ml.Value) {
		must.NoError(t, json.Unmarshal([]byte(text), &v))
		return v
	}
	text, number, months := table.Form{Text: true}.Cell, table.Form{}.Cell, table.Form{Unit: "month"}.Cell
	of := func(kind ml.Type) ml.Input { return ml.Input{Type: kind} }
	oneOf := func(categories ...string) ml.Input { return ml.NewInput(ml.TypeString, categories) }
	dates := func(layout string) ml.Input { return ml.Input{Type: ml.TypeString, Date: &ml.Column{Date: layout}} }
	dayFirst := table.Form{Date: "2/1/2006"}.Cell
	for _, c := range []struct {
		in   ml.Input
		v    ml.Value
		want any // or the error's text
	}{
		{of(ml.TypeAny), fromJSON(`false`), false},
		{of(ml.TypeAny), fromJSON(`"false"`), "false"},
		{of(ml.TypeAny), text("FALSE"), "FALSE"},
		{of(ml.TypeAny), number("01067"), 1067.0},
		{of(ml.TypeAny), number("03"), 3.0},
		{of(ml.TypeAny), fromJSON(`9007199254740993`), int64(9007199254740993)},
		{of(ml.TypeBool), number("1.0"), true},
		{of(ml.TypeBool), text("NA"), nil},
		{of(ml.TypeBool), number("2"), `must be True or False, not "2"`},
		{of(ml.TypeInteger), number("01067"), int64(1067)},
		{of(ml.TypeInteger), number("2.9"), 2.9},
		{of(ml.TypeInteger), number("9007199254740993"), int64(9007199254740993)},
		{of(ml.TypeFloat), text("FALSE"), 0.0},
		{of(ml.TypeFloat), months("60 months"), 60.0},
		{of(ml.TypeFloat), ml.ParseCell("NA"), nil},
		{of(ml.TypeFloat), ml.ParseCell("inf"), nil},
		{of(ml.TypeFloat), text("red"), `must be a number, not "red"`},
		{of(ml.TypeString), months("60 months"), "60 months"},
		{of(ml.TypeString), number("1.0"), "1.0"},
		{of(ml.TypeString), text("'+ve"), "'+ve"},
		{of(ml.TypeString), text("?"), "?"},
		{of(ml.TypeString), text("NA"), nil},
		{of(ml.TypeString), fromJSON(`null`), nil},
		{of(ml.TypeString), fromJSON(`true`), "True"},
		{of(ml.TypeBool), text("FALSE"), false},
		{dates("2/1/2006"), dayFirst("01/03/2023"), "01/03/2023"},
		{dates("1/2/2006"), dayFirst("01/03/2023"), "3/1/2023"},
		{dates("2006-1-2"), dayFirst("01/03/2023"), "2023-03-01"},
		{dates("2006-1-2"), text("2023-03-01 08:00:00-05:00"), "2023-03-01 08:00:00-05:00"},
		{oneOf("pro", " pro"), text(" pro"), " pro"},
		{oneOf("1.1", "1.10"), number("1.10"), "1.10"},
		{oneOf("EU", "NA"), text("NA"), "NA"},
		{oneOf("EU", "NA"), text(""), nil},
		{oneOf("EU", "NA"), text("?"), nil},
		{oneOf("EU", "NA"), text("None"), nil},
		{oneOf("EU", "None"), text("None"), "None"},
		{oneOf(" pro"), text("PRO"), " pro"},
		{oneOf("01067"), ml.Number(1067), "01067"},
		{oneOf("true", "false"), fromJSON(`false`), "false"},
		{oneOf("36 months", "60 months"), ml.Number(60), "60 months"},
		{oneOf("36 months", "60 months"), text("60 days"), "60 days"},
		{oneOf("4", "5more"), ml.Number(5), "5"},
	} {
		got, err := c.in.Convert(c.v)
		if err != nil {
			got = err.Error()
		}
		if got != c.want {
			t.Errorf("%q as %s %q: got %#v, want %#v", c.v.Original(), c.in.Type, c.in.Categories(), got, c.want)
		}
	}
}

func TestTrainingTableImpliesTypesAndKeepsCells(t *testing.T) {
	for column, want := range map[string]string{
		"True|FALSE|":           `[true,false,null]`,
		"1|2|NA":                `[1,2,null]`,
		"36 months|60 months":   `["36 months","60 months"]`,
		"01067|10115":           `["01067","10115"]`,
		"2|4|5more":             `["2","4","5more"]`,
		" pro|pro|Pro|?|NA|1.0": `[" pro","pro","Pro","?",null,"1.0"]`,
		"13/1/2020|14/1/2020":   `["13/1/2020","14/1/2020"]`,
	} {
		cells := strings.Split(column, "|")
		line := func(i int, _ *rand.Rand) string { return fmt.Sprint(cells[i%len(cells)], ",", i%2) }
		data := read(t, madeUp("x,y\n"+cells[1]+",", 60, line), dataset.Options{}) // the first row has no target
		got := make([]any, len(cells))
		for i := range got {
			v := data.Cells(i)[0]
			got[i], _ = data.Inputs()[0].Convert(v)
			if v.Parsed() != data.Row(i)[0] {
				t.Errorf("the original of %q changes its parsed value", cells[i])
			}
		}
		if text, _ := json.Marshal(got); string(text) != want {
			t.Errorf("%s: got %s, want %s", column, text, want)
		}
	}
}
