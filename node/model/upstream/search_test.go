package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"caucus/ml"
	"caucus/node/model/upstream/wire"
)

// listApp predicts visits from {"features": [...]}, and leaves other requests to another handler.
func listApp(other http.HandlerFunc) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		var body struct{ Features []float64 }
		if r.ParseForm() != nil || json.NewDecoder(r.Body).Decode(&body) != nil || len(body.Features) != 3 {
			other(w, r)
			return
		}
		fmt.Fprint(w, leavesIf(body.Features[1] > 50))
	}
}

func TestOtherRepliesDoNotHideTheFormatThatWorks(t *testing.T) {
	status := func(code int) http.HandlerFunc {
		return func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Location", "/")
			w.WriteHeader(code)
		}
	}
	for name, other := range map[string]http.HandlerFunc{
		"a redirect": status(http.StatusFound),
		"403":        status(http.StatusForbidden),
		"405":        status(http.StatusMethodNotAllowed),
		"a form with defaults": func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprint(w, byWait("stays", "leaves")(r.PostFormValue("spend")))
		},
		"a constant for the right names": func(w http.ResponseWriter, r *http.Request) {
			if r.FormValue("wait") != "" {
				fmt.Fprint(w, "stays")
			} else {
				w.WriteHeader(http.StatusBadRequest)
			}
		},
		"a query that takes only training rows": func(w http.ResponseWriter, r *http.Request) {
			if spend := r.FormValue("spend"); spend != "" && spend != "0" {
				fmt.Fprint(w, byWait("leaves", "stays")(r.FormValue("wait")))
			} else {
				w.WriteHeader(http.StatusBadRequest)
			}
		},
		"an echo": func(w http.ResponseWriter, r *http.Request) {
			fmt.Fprintf(w, `{"result":"cannot use %s"}`, r.FormValue("wait"))
		},
	} {
		t.Run(name, func(t *testing.T) {
			url, o := serve(t, listApp(other)).URL, optionsFor(t, visits())
			o.Ordered = true
			f := mustOpen(t, url, o).found.Load()
			if f == nil {
				t.Fatal("the node finds no format")
			}
			if _, isJSON := f.Format.(wire.JSONBody); !isJSON {
				t.Errorf("the node uses %+v", f)
			}
			if r, _ := inspectTwice(t, url, o); !isExact(r) || !strings.HasPrefix(r.Request.Body, `{"features":[`) {
				t.Errorf("%+v", r)
			}
		})
	}
}

func TestATextAppMayLimitTheLengthEitherWay(t *testing.T) {
	for _, wantsLong := range []bool{false, true} {
		app := serve(t, func(w http.ResponseWriter, r *http.Request) {
			if text := r.FormValue("text"); text == "" || len(text) > 20 != wantsLong {
				w.WriteHeader(http.StatusBadRequest)
			}
			fmt.Fprint(w, "ham")
		})
		s := mustOpen(t, app.URL, Options{Labels: []string{"ham", "spam"}, Columns: []ml.Column{{Name: "text", Text: true}}})
		if s.found.Load() == nil {
			t.Error(wantsLong, s.Notes())
		}
	}
}

func TestImperfectModelGetsCompleteReplySuggestion(t *testing.T) {
	const maxRows = 40
	csv := "visit,member,target\n"
	for i := range 200 {
		csv += fmt.Sprintf("%d,%d,%s\n", i*37%100, i%2, leavesIf(i%2 == 1 != (i*37%100 < 20)))
	}
	for name, c := range map[string]struct {
		before   func(visit int) string
		position int
	}{
		"alone":                     {func(int) string { return "" }, 0},
		"after a recoded input":     {func(v int) string { return "Card: " + []string{"none", "gold"}[v%2] }, 0},
		"after an unrelated field":  {func(v int) string { return "Load: " + []string{"low", "high"}[v/2%2] }, 0},
		"after an overfitted model": {func(v int) string { return "Tree: " + mood(v%2 == 1 != (v < 20)) }, 1},
	} {
		t.Run(name, func(t *testing.T) {
			app := serve(t, func(w http.ResponseWriter, r *http.Request) {
				var v int
				fmt.Sscan(r.FormValue("visit"), &v)
				fmt.Fprintf(w, "<p>%s</p>\n<h2>Final: %s</h2>", c.before(v), mood(v%2 == 1 != (v >= 90)))
			})
			r, _ := inspectTwice(t, app.URL, optionsFor(t, csv))
			if len(r.Suggestions) <= c.position || r.Tried > maxRows {
				t.Fatalf("%+v", r)
			}
			s := r.Suggestions[c.position]
			if !strings.Contains(s.Settings.Prediction, "Final") || s.Settings.Values != "angry=leaves,calm=stays" || s.IsRival != (c.position > 0) {
				t.Errorf("%+v", r.Suggestions)
			}
		})
	}
}

func mood(leaves bool) string { return map[bool]string{true: "angry", false: "calm"}[leaves] }

func TestAnErrorMessageIsNotOfferedAsAClass(t *testing.T) {
	const failure = "Error: could not convert string to float: ''"
	for name, c := range map[string]struct{ low, high, some, want string }{
		"some rows fail":       {"calm", "angry", failure, "angry=leaves,calm=stays"},
		"one class fails":      {"calm", failure, failure, ""},
		"all rows fail":        {"Error: no such shop", "Error: no such shop", "Error: bad day", ""},
		"Error can be a class": {"Fine", "Error", failure, "Error=leaves,Fine=stays"},
	} {
		t.Run(name, func(t *testing.T) {
			app := serve(t, func(w http.ResponseWriter, r *http.Request) {
				var wait int
				fmt.Sscan(r.FormValue("wait"), &wait)
				text := c.low
				if wait%5 == 0 {
					text = c.some
				} else if wait > 50 {
					text = c.high
				}
				fmt.Fprintf(w, "<h2>Prediction: %s</h2>", text)
			})
			r := mustOpen(t, "curl "+app.URL+" -d wait={{wait}}", optionsFor(t, visits())).Inspect(t.Context())
			var maps []string
			for _, s := range r.Suggestions {
				maps = append(maps, s.Settings.Values)
			}
			if strings.Join(maps, " ") != c.want {
				t.Errorf("got %+v, want %q", r.Suggestions, c.want)
			}
		})
	}
}
