package upstream

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"

	"caucus/ml"
)

// petalApp answers 2 for a long petal and else 0. read finds the length in a POST, or returns false.
func petalApp(t *testing.T, openAPI string, read func(r *http.Request, body map[string]any) (any, bool)) string {
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/openapi.json" && openAPI != "" {
			fmt.Fprint(w, openAPI)
			return
		}
		if r.URL.Path != "/predict" || r.Method != http.MethodPost {
			http.NotFound(w, r)
			return
		}
		var body map[string]any
		if r.Header.Get("Content-Type") == "application/json" {
			json.NewDecoder(r.Body).Decode(&body)
		}
		value, ok := read(r, body)
		length, err := strconv.ParseFloat(fmt.Sprint(value), 64)
		switch {
		case !ok || value == nil:
			http.Error(w, `{"error":"a field is missing"}`, http.StatusBadRequest)
		case err != nil:
			http.Error(w, "", http.StatusInternalServerError)
		case length > 5:
			fmt.Fprint(w, `{"prediction":2}`)
		default:
			fmt.Fprint(w, `{"prediction":0}`)
		}
	})
	return server.URL + "/predict"
}

func answerOf(t *testing.T, url string, o Options, row ml.Row) string {
	m := mustOpen(t, url, o)
	p, err := m.Predict(t.Context(), []ml.Row{row})
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint("label ", p[0].Label, p[0].Abstain)
}

func TestFieldsOfTheURLReachTheBody(t *testing.T) {
	inList := func(_ *http.Request, b map[string]any) (any, bool) {
		if row, _ := b["features"].([]any); len(row) == 4 {
			return row[2], b["model"] == "small"
		}
		return nil, false
	}
	const described = `{"paths":{"/predict":{"post":{"requestBody":{"content":{"application/json":{"schema":
		{"required":["model","features"],"properties":{"model":{"type":"string"},"features":{"type":"array"}}}}}}}}}}`
	for name, c := range map[string]struct {
		query, openAPI string
		read           func(*http.Request, map[string]any) (any, bool)
		want           string
	}{
		"beside a list": {"?model=small", "", inList, "label 2"},
		"described":     {"?model=small", described, inList, "label 2"},
		"not given":     {"", "", inList, "add it to the URL"},
		"a number and a truth value": {"?version=2&raw=true", "", func(_ *http.Request, b map[string]any) (any, bool) {
			return b["petal_length"], b["version"] == 2.0 && b["raw"] == true
		}, "label 2"},
		"in a form": {"?model=small", "", func(r *http.Request, _ map[string]any) (any, bool) {
			return r.PostFormValue("feature2"), r.PostFormValue("model") == "small"
		}, "label 2"},
		"only for the URL": {"?code=x", "", func(r *http.Request, b map[string]any) (any, bool) {
			return b["feature2"], len(b) == 4 && r.URL.Query().Get("code") == "x"
		}, "label 2"},
	} {
		got := answerOf(t, petalApp(t, c.openAPI, c.read)+c.query, Options{Labels: []string{"a", "b", "c"}}, ml.Row{ml.Number(6), ml.Number(3), ml.Number(6), ml.Number(2)})
		if !strings.Contains(got, c.want) {
			t.Errorf("%s: %s", name, got)
		}
	}
}

func TestAppExpectingEncodedCategoriesGetsAHint(t *testing.T) {
	o := Options{Labels: []string{"a", "b", "c"}, Columns: []ml.Column{{Name: "shift", Text: true, Values: []string{"day", "night"}}, {Name: "wait"}}}
	for field, wantsCodes := range map[string]bool{"shift": true, "another": false} {
		url := petalApp(t, "", func(_ *http.Request, b map[string]any) (any, bool) { return b[field], true })
		got := answerOf(t, url, o, ml.Row{ml.Text("day"), ml.Number(3)})
		if strings.Contains(got, "categories in shift are replaced by numbers") != wantsCodes {
			t.Errorf("an app that reads %s as a number: %s", field, got)
		}
	}
}

func TestKeyIsRedactedFromEchoedRequestBody(t *testing.T) {
	for _, status := range []int{http.StatusUnprocessableEntity, http.StatusOK} {
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var body map[string]any
			json.NewDecoder(r.Body).Decode(&body)
			switch row, _ := body["features"].([]any); {
			case len(row) != 2:
				http.NotFound(w, r)
			case row[0] != 999.0:
				fmt.Fprint(w, `{"prediction":1}`)
			default:
				w.WriteHeader(status)
				json.NewEncoder(w).Encode(map[string]any{"error": fmt.Sprint("too long: ", body)})
			}
		}))
		o := Options{Labels: []string{"a", "b"}, Columns: []ml.Column{{Name: "length"}, {Name: "width"}}}
		got := answerOf(t, server.URL+"/predict?api_key=opensesame&model=smallest", o, ml.Row{ml.Number(999), ml.Number(3)})
		server.Close()
		if strings.Contains(got, "opensesame") || !strings.Contains(got, "model:[key]") {
			t.Errorf("with status %d: %s", status, got)
		}
	}
}

func TestKeyIsRedactedFromEchoedURL(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch length := r.URL.Query().Get("length"); {
		case r.Method != http.MethodGet || length == "":
			http.NotFound(w, r)
		case length != "999":
			fmt.Fprint(w, `{"prediction":1}`)
		default:
			w.WriteHeader(http.StatusUnprocessableEntity)
			fmt.Fprintf(w, `{"error":"too long: %s"}`, r.URL.RawQuery)
		}
	}))
	defer server.Close()
	o := Options{Labels: []string{"a", "b"}, Columns: []ml.Column{{Name: "length"}, {Name: "signal"}}}
	got := answerOf(t, server.URL+"/predict?api_key=opensesame", o, ml.Row{ml.Number(999), ml.Number(1234567)})
	if strings.Contains(got, "opensesame") || !strings.Contains(got, "signal=1234567") { // a column is no key, whatever its name
		t.Error(got)
	}
}
