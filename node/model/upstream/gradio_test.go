package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/wire"
)

// standIn starts what looks like a Gradio app with two inputs.
func standIn(t *testing.T, first, second string, predict func(a, b any) any) string {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		var question struct{ Data []any }
		switch {
		case r.URL.Path == "/config":
			fmt.Fprintf(w, `{"mode":"interface","components":[{"id":1,%s},{"id":2,%s}],
				"dependencies":[{"api_name":"predict","inputs":[1,2],"outputs":[3]}]}`, first, second)
		case r.URL.Path == "/api/predict" && json.NewDecoder(r.Body).Decode(&question) == nil:
			json.NewEncoder(w).Encode(map[string]any{"data": []any{predict(question.Data[0], question.Data[1])}})
		default:
			http.NotFound(w, r)
		}
	})
	return app.URL
}

func numberInput(label string) string {
	return fmt.Sprintf(`"type":"number","props":{"label":%q}`, label)
}

func TestGradioGetsTheValuesThatItsInputsTake(t *testing.T) {
	for input, sent := range map[string]map[string]string{ // the app answers with the JSON that it got
		`"type":"checkbox","props":{"label":"x"}`: {
			"Y": "true", "true": "true", "YES": "true", "1.0": "true", "n": "false", "False": "false", "0": "false",
			"": "false", "sometimes": `x must be True or False, not "sometimes"`, "2": `x must be True or False, not "2"`,
		},
		`"type":"radio","props":{"label":"x","choices":[["1","1"],["Female","Female"]]}`: {
			"1": `"1"`, "female": `"Female"`, "male": `x takes 1, Female, not "male"`,
		},
		`"type":"dropdown","props":{"label":"x","choices":[["First",1],["Second",2]]}`:      {"second": "2", "1": "1"},
		`"type":"dropdown","props":{"label":"x","choices":["1"],"allow_custom_value":true}`: {"Female": `"Female"`},
	} {
		labels := []string{"got true", "got false", `got "1"`, `got "Female"`, "got 1", "got 2"}
		url := standIn(t, input, numberInput("age"), func(x, _ any) any { return "got " + string(wire.ToJSON(x)) })
		m := mustOpen(t, url, Options{Labels: labels})
		for value, want := range sent {
			if got := strings.TrimPrefix(says(t, m, "age=30 x="+value), "got "); got != want {
				t.Errorf("%s, %q: %s; want %s", input, value, got, want)
			}
		}
	}
}

func TestGradioInputsAreMatchedToFeaturesUsingTable(t *testing.T) {
	csv := "Fare,Age,Survived\n"
	for i := range 200 {
		fare, age := i*37%101, i*59%71
		csv += fmt.Sprintf("%d,%d,%d\n", fare, age, above(30, float64(age)))
	}
	table, err := dataset.Read(strings.NewReader(csv), dataset.Options{Label: "Survived"})
	must.NoError(t, err)
	age, price := numberInput("Passenger age (years)"), numberInput("Ticket price")
	for _, url := range []string{
		standIn(t, age, price, func(age, _ any) any { return above(30, age.(float64)) }),
		standIn(t, price, age, func(_, age any) any { return above(30, age.(float64)) }),
	} {
		m, err := Open(t.Context(), url, Options{Labels: table.Labels, Columns: table.Columns})
		if err != nil || !strings.Contains(strings.Join(m.Notes(), ""), "It gets Fare as") {
			t.Fatalf("%v; before the trial, the notes are %q", err, m.Notes())
		}
		m = mustOpen(t, url, Options{Labels: table.Labels, Columns: table.Columns, Table: table})
		note := m.Detected().Pairing()
		if !strings.Contains(note, `Fare as "Ticket price"`) || m.Notes() != nil {
			t.Errorf("it says %q, and then %q", note, m.Notes())
		}
		if young, old := says(t, m, "Age=5 Fare=90"), says(t, m, "Age=60 Fare=7"); young != "1" || old != "0" {
			t.Errorf("with %v, a child gets %s, and an old person %s", ml.Names(m.Card().Columns), young, old)
		}
	}
}
