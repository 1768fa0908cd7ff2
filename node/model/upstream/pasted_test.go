package upstream

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"caucus/node/model/upstream/naming"
)

func TestAPastedValueChangesNoReply(t *testing.T) {
	app := serve(t, replyWith(`{"prediction":2}`))
	m := mustOpen(t, app.URL+"/predict?code=prediction&v=2", Options{Labels: []string{"a", "b", "c"}})
	r := m.Inspect(t.Context())
	isMasked := strings.Contains(r.Request.URL, "/predict?code=***&v=***&")
	if r.Err != nil || !isMasked || !strings.Contains(m.Reads(), "$.prediction") {
		t.Errorf("it reads %s: %+v", m.Reads(), r)
	}
}

func TestTheValuesOfGuessedFeaturesAreNotShown(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		fmt.Fprintf(w, `{"prediction":1,"pwd":%q}`, r.FormValue("pwd"))
	})
	m := mustOpen(t, "curl "+app.URL+" -d 'age=30&pwd=zq7'", Options{Labels: []string{"a", "b"}})
	if shown := fmt.Sprint(m.Inspect(t.Context()), m.Notes(), m.Card()); strings.Contains(shown, "zq7") {
		t.Error(shown)
	}
}

func TestBracesThatNameNoFeatureAreLiteralInAURL(t *testing.T) {
	app := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Get("t") != "{{x}}" {
			w.WriteHeader(http.StatusBadRequest)
			return
		}
		lengthApp("GET", "feature2")(w, r)
	})
	unnamed := Options{Labels: []string{"a", "b", "c"}}
	named := Options{Labels: unnamed.Labels, Columns: naming.Columns([]string{"sepal_length", "sepal_width", "petal_length", "petal_width"})}
	for _, o := range []Options{unnamed, named} {
		m := mustOpen(t, app.URL+"/predict?t={{x}}", o)
		votes, err := m.Predict(t.Context(), flowers[2:])
		if err != nil || votes[0].Label != 2 || !strings.Contains(fmt.Sprint(m.Notes()), "sent as written") {
			t.Error(votes, err, m.Notes())
		}
	}
	for _, source := range []string{"curl " + app.URL + "?t={{x}}", app.URL + "?t={{x}}&a={{petal_length}}"} {
		if _, err := Open(t.Context(), source, named); !strings.Contains(fmt.Sprint(err), "{{x}} is not a feature") {
			t.Errorf("%s: %v", source, err)
		}
	}
}

func TestAReplyThatIsNoClassShowsNeitherBytesNorAPassword(t *testing.T) {
	for _, reply := range []string{"wrong password opensesame", "\x89PNG\x00\xff"} {
		m := mustOpen(t, serve(t, replyWith(reply)).URL+"/p?pwd=opensesame", Options{Labels: []string{"a", "b"}})
		shown := fmt.Sprint(m.Inspect(t.Context()), m.Notes())
		if strings.Contains(shown, "opensesame") || strings.Contains(shown, "PNG") {
			t.Errorf("%q", shown)
		}
	}
}
