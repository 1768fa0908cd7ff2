package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/contract"
	"caucus/node/model/upstream/detect"
)

// schemaApp describes itself as FastAPI does. It has the features of visits, and the field "hour".
func schemaApp(route string, needsHour bool) http.HandlerFunc {
	required := `"items","wait","spend"`
	if needsHour {
		required += `,"hour"`
	}
	const spec = `{"paths":{%q:{"post":{"requestBody":{"content":{"application/json":{"schema":{"required":[%s],
		"properties":{"items":{"type":"number"},"wait":{"type":"number"},"spend":{"type":"number"},
		"hour":{"type":"number"}}}}}}}}}}`
	return func(w http.ResponseWriter, r *http.Request) {
		var row struct{ Wait, Hour *float64 }
		err := json.NewDecoder(r.Body).Decode(&row)
		switch {
		case r.URL.Path == "/openapi.json":
			fmt.Fprintf(w, spec, route, required)
		case r.URL.Path != route:
			http.NotFound(w, r)
		case err != nil, row.Wait == nil, needsHour && row.Hour == nil:
			http.Error(w, "a field is missing", http.StatusUnprocessableEntity)
		default:
			fmt.Fprint(w, soundModel(*row.Wait))
		}
	}
}

func TestInspectOmitsFieldsThatTableLacks(t *testing.T) {
	inspect := func(needsHour bool) detect.Report {
		return mustOpen(t, serve(t, schemaApp("/predict", needsHour)).URL, optionsFor(t, visits())).Inspect(t.Context())
	}
	t.Run("an optional field is left out", func(t *testing.T) {
		r := inspect(false)
		if r.Err != nil || r.Refused != nil || len(r.Losses) < 20 || slices.Max(r.Losses) > 0 {
			t.Errorf("%+v", r)
		}
	})
	t.Run("a required field is an error", func(t *testing.T) {
		r := inspect(true)
		if r.Err == nil || !strings.Contains(fmt.Sprint(r.Warnings), "hour, which your table lacks") {
			t.Errorf("%+v", r)
		}
	})
}

func TestAnUnusualRouteIsNamedButNotTried(t *testing.T) {
	app := schemaApp("/retrain", false)
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/retrain" {
			t.Error("the route was tried")
		}
		app(w, r)
	})
	if notes := fmt.Sprint(mustOpen(t, server.URL, optionsFor(t, visits())).Notes()); !strings.Contains(notes, "It has /retrain") {
		t.Error(notes)
	}
}

func TestATrailingSlashIsTheRouteIfNoOtherExists(t *testing.T) {
	for name, c := range map[string]struct{ route, typed, want string }{
		"it is named, but not tried":   {"/", "", "It has /"},
		"it is tried once it is typed": {"/", "/", "leaves"},
		"it does not hide /predict":    {"/predict", "/", "leaves"},
	} {
		t.Run(name, func(t *testing.T) {
			m := mustOpen(t, serve(t, schemaApp(c.route, false)).URL+c.typed, optionsFor(t, visits()))
			if got := says(t, m, "items=1 wait=90 spend=1"); !strings.HasSuffix(got, c.want) {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

func TestOnlyOwnerSeesWhyCurlRequestIsRejected(t *testing.T) {
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if len(r.FormValue("wait")) < 2 {
			http.Error(w, "too short, PRIVATE", http.StatusBadRequest)
			return
		}
		fmt.Fprint(w, "stays")
	})
	o := optionsFor(t, visits())
	o.Reply = contract.Settings{Prediction: "$"}
	m := mustOpen(t, "curl -b id=PRIVATE "+server.URL+" -d wait={{wait}}", o)
	refused := m.Inspect(t.Context()).Refused
	if len(refused) == 0 || !strings.Contains(refused[0], "400 Bad Request (too short, [key])") {
		t.Errorf("the owner sees %q", refused)
	}
	if got := says(t, m, "wait=5"); !strings.Contains(got, "400") || strings.Contains(got, "short") {
		t.Errorf("others see %q", got)
	}
}

func TestTypesAreNotTriedWhileTheTaskIsUnknown(t *testing.T) {
	var requests atomic.Int32
	app := waitApp("wait", func(wait float64) string { return fmt.Sprint(wait) })
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		app(w, r)
	})
	columns := []ml.Column{ExampleColumn("wait", "40"), ExampleColumn("shop", "north"), ExampleColumn("day", "Monday")}
	a, err := mustOpen(t, server.URL, Options{Columns: columns}).RawPrediction(t.Context(), numbers(7, 1, 1))
	if err != nil || a.Label != "7" || requests.Load() > 50 {
		t.Errorf("%+v, %v after %d requests", a, err, requests.Load())
	}
}
