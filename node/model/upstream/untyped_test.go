package upstream

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/model/upstream/naming"
	"caucus/node/model/upstream/wire"
)

// jsonApp is an app without declared types that reads x, and returns only a class. predict returns -1 to refuse a row.
func jsonApp(t *testing.T, predict func(row map[string]any) int) string {
	return serve(t, func(w http.ResponseWriter, r *http.Request) {
		var row map[string]any
		class := -1
		if json.NewDecoder(r.Body).Decode(&row) == nil && row["x"] != nil {
			class = predict(row)
		}
		if class < 0 {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, class)
	}).URL
}

func oneIf(b bool) int { return map[bool]int{true: 1}[b] }

func TestAnAppWithoutATableGetsValuesAsTyped(t *testing.T) {
	var last atomic.Value
	app := jsonApp(t, func(row map[string]any) int {
		if _, isText := row["age"].(string); isText {
			return -1
		}
		last.Store(string(wire.ToJSON([]any{row["x"], row["age"]})))
		return oneIf(row["x"] == 5.1)
	})
	m := mustOpen(t, app, Options{Labels: []string{"0", "1"}, Columns: naming.Columns([]string{"x", "age"})})
	for _, c := range []struct {
		x, age ml.Value
		want   string
	}{
		{ml.ParseCell("true"), ml.Number(1), `["true",1]`},
		{table.Bool(true), ml.Number(1), `[true,1]`},
		{ml.ParseCell("01067"), ml.ParseCell("12%"), `[1067,12]`},
		{ml.Text("01067"), table.Form{}.Cell("NA"), `["01067",null]`},
		{ml.ParseCell("NA"), ml.Number(1), `["NA",1]`},
		{ml.ParseCell("None"), ml.ParseCell("inf"), `["None",null]`},
		{ml.ParseCell("red"), ml.ParseCell("NA"), `["red",null]`}, // after the app has refused the text
	} {
		if _, err := m.Predict(t.Context(), m.Card().ReadTexts([]ml.Row{{c.x, c.age}})); err != nil || last.Load() != c.want {
			t.Errorf("the app got %v, want %s; %v", last.Load(), c.want, err)
		}
	}
}

// In these apps the column kind decides only where x is between 45 and 55.
func TestTypeOfWeakFeatureIsDetected(t *testing.T) {
	isTrue := func(v any) bool { return v == true }
	for name, c := range map[string]struct {
		cells     [2]string // the first one is meant to count
		counts    func(kind any) bool
		isJoining bool
	}{
		"a word":             {[2]string{"true", "false"}, func(v any) bool { return v == "true" }, false},
		"a word, joining":    {[2]string{"true", "false"}, func(v any) bool { return v == "true" }, true},
		"a Boolean":          {[2]string{"true", "false"}, isTrue, false},
		"a Boolean, joining": {[2]string{"true", "false"}, isTrue, true},
		"a code":             {[2]string{"01067", "80331"}, func(v any) bool { return v == "01067" }, false},
		"a number":           {[2]string{"01067", "80331"}, func(v any) bool { return v == 1067.0 }, false},
	} {
		app := jsonApp(t, func(row map[string]any) int {
			x, _ := row["x"].(float64)
			return oneIf(x+10*float64(oneIf(c.counts(row["kind"]))) > 55)
		})
		csv, random := "x,kind,target\n", rand.New(rand.NewPCG(3, 4))
		for i := range 300 {
			x := 30 + 50*random.Float64()
			csv += fmt.Sprintf("%.2f,%s,%d\n", x, c.cells[i%2], oneIf(x+10*float64(1-i%2) > 55))
		}
		o := optionsFor(t, csv)
		if c.isJoining {
			o.Table = nil
		}
		got, err := mustOpen(t, app, o).Predict(t.Context(), []ml.Row{{ml.Number(50), ml.ParseCell(c.cells[0])}})
		if err != nil || got[0].Label != 1 {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
}

func TestAJoiningAppThatNeedsBooleansHasItsOtherColumnsTried(t *testing.T) {
	csv := "x,zip,owner,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%d.5,0%d,%t,%d\n", i*7%31, 1067+i%3, i%2 == 0, i%7%2)
	}
	o := optionsFor(t, csv)
	o.Table = nil
	m := mustOpen(t, jsonApp(t, func(row map[string]any) int {
		if owner, ok := row["owner"].(bool); ok {
			return oneIf(owner)
		}
		return -1
	}), o)
	if notes := strings.Join(m.Notes(), "|"); !strings.Contains(notes, "gets numbers for zip,") {
		t.Errorf("the notes are %q", notes)
	}
}

func TestTargetsDecideTypeIfAppReactsToBoth(t *testing.T) {
	csv := "x,zip,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%d.5,0%d,%d\n", i*7%31, 1067+i%3, oneIf(i%3 == 0))
	}
	app := jsonApp(t, func(row map[string]any) int {
		if row["zip"] == "caucus-probe" {
			return -1
		}
		return oneIf(row["zip"] == "01067" || row["zip"] == 1068.0)
	})
	got, err := mustOpen(t, app, optionsFor(t, csv)).Predict(t.Context(), []ml.Row{{ml.Number(1), ml.ParseCell("01067")}})
	if err != nil || got[0].Label != 1 {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestAnAppThatKnowsOtherCategoriesHasANote(t *testing.T) {
	csv := "x,plan,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%d.5,%s,%d\n", i*7%31, []string{"Yearly", "Monthly"}[i%2], i%2)
	}
	for plan, wantsNote := range map[string]bool{"Monthly": false, "monthly": true} {
		app := jsonApp(t, func(row map[string]any) int {
			if _, isNumber := row["x"].(float64); !isNumber {
				return -1
			}
			return oneIf(row["plan"] == plan)
		})
		if notes := mustOpen(t, app, optionsFor(t, csv)).Notes(); strings.Contains(fmt.Sprint(notes), "rows of every class") != wantsNote {
			t.Errorf("an app that knows %s has the notes %q", plan, notes)
		}
	}
}

func TestAnAppMayNeverPredictARareClass(t *testing.T) {
	csv := "x,target\n"
	for i := range 300 {
		csv += fmt.Sprintf("%d.5,%d\n", i*7%31, oneIf(i%10 == 0))
	}
	app := jsonApp(t, func(row map[string]any) int {
		_, isNumber := row["x"].(float64)
		return oneIf(isNumber) - 1
	})
	if notes := mustOpen(t, app, optionsFor(t, csv)).Notes(); notes != nil {
		t.Errorf("the notes are %q", notes)
	}
}

func TestExcludedColumnIsReportedUnlessDeclared(t *testing.T) {
	csv := "x,region,name,target\n"
	for i := range 90 {
		csv += fmt.Sprintf("%d.5,%s,Dr. No%d,%d\n", i*7%31, []string{"NA", "EU", "AS"}[i%3], i, oneIf(i%3 == 0))
	}
	app := jsonApp(t, func(row map[string]any) int { return oneIf(row["region"] == "NA") })
	o := optionsFor(t, csv)
	if note := mustOpen(t, app, o).Detected().Withheld(); !strings.Contains(note, "does not receive name.") {
		t.Errorf("the note is %q", note)
	}
	o.Columns, o.Ordered = append(o.Columns, ml.Column{Name: "name", Text: true}), true
	m := mustOpen(t, app, o)
	got, err := m.Predict(t.Context(), []ml.Row{append(o.Table.Cells(0), ml.Text("Mr. X"))})
	if err != nil || got[0].Label != 1 || m.Detected().Withheld() != "" {
		t.Errorf("a file's NA: got %+v, %v; note %q", got, err, m.Detected().Withheld())
	}
}

func TestEveryFormatIsAServerKind(t *testing.T) {
	for _, f := range []wire.Format{wire.Query{}, wire.Serving{}, wire.Gradio{}, wire.MLflow{}, wire.OpenInference{}} {
		if card := (ml.Card{Kind: f.Kind()}); !card.IsServer() {
			t.Error(f.Kind())
		}
	}
}
