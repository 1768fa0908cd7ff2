package upstream

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/model/upstream/naming"
)

var (
	iris    = []string{"setosa", "versicolor", "virginica"}
	flowers = []ml.Row{numbers(5.1, 3.5, 1.4, 0.2), numbers(6.4, 3.2, 4.5, 1.5), numbers(6.3, 3.3, 6.0, 2.5)}
)

func numbers(list ...float64) (row ml.Row) {
	for _, x := range list {
		row = append(row, ml.Number(x))
	}
	return row
}

// serve runs a model server until the test ends.
func serve(t *testing.T, handler http.HandlerFunc) *httptest.Server {
	server := httptest.NewServer(handler)
	t.Cleanup(server.Close)
	return server
}

func mustOpen(t *testing.T, url string, o Options) *Server {
	t.Helper()
	m, err := Open(t.Context(), url, o)
	must.NoError(t, err)
	return m
}

// classify is the model of all test servers.
func classify(petalLength float64) int {
	return map[bool]int{true: 1}[petalLength > 2.5] + map[bool]int{true: 1}[petalLength > 5]
}

// A node numbers its answers, and its labels may be numbers, too.
func TestCaucusNodeWorksAsUpstreamServer(t *testing.T) {
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/card" {
			fmt.Fprint(w, `{"kind":"knn","labels":["1","2"],"columns":[{"name":"x"}],"classes":["1","2","3"]}`)
			return
		}
		fmt.Fprint(w, `{"predictions":[1,null],"labels":["2",""],"classes":["1","2","3"],"probabilities":[[0.2,0.7,0.1],null]}`)
	})
	m := mustOpen(t, server.URL, Options{})
	p, err := m.Predict(t.Context(), []ml.Row{numbers(5), numbers(6)})
	if err != nil || p[0].Label != 1 || fmt.Sprintf("%.1f", p[0].Probabilities) != "[0.2 0.7 0.1]" || p[1].Abstain == "" {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestServerVotesAgainRightAfterOutage(t *testing.T) {
	var up atomic.Bool
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if !up.Load() {
			w.Header().Set("Ngrok-Error-Code", "ERR_NGROK_8012")
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		get("Sex", `%d`)(w, r)
	})
	s, err := Open(t.Context(), server.URL, Options{})
	if err != nil || len(s.Notes()) == 0 {
		t.Fatalf("%v, notes %q", err, s.Notes())
	}
	columns := []ml.Column{{Name: "Age"}, {Name: "Sex"}}
	m := s.Named(ml.Card{Labels: []string{"0", "1"}, Columns: columns, Target: "Survived"})
	if card := m.Card(); card.Target != "Survived" || !slices.Equal(card.Labels, []string{"0", "1"}) || card.Columns[1].Name != "Sex" {
		t.Errorf("it did not take the names of the cluster: %+v", card)
	}
	for _, here := range []bool{false, true, false, true} {
		up.Store(here)
		p, err := m.Predict(t.Context(), []ml.Row{numbers(29, 3)})
		if (err == nil) != here || here && p[0].Label != 1 {
			t.Errorf("here: %v, %+v, %v", here, p, err)
		}
	}
}

func TestCrossOriginRedirectIsNotFollowed(t *testing.T) {
	other := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("the row went to another host") }))
	defer other.Close()
	server := httptest.NewServer(http.RedirectHandler(other.URL+"/predict", http.StatusTemporaryRedirect))
	defer server.Close()
	m, err := Open(t.Context(), server.URL, Options{})
	if err != nil || !strings.Contains(strings.Join(m.Notes(), ""), other.URL+"/predict") {
		t.Errorf("%v, notes %q", err, m.Notes())
	}
}

// TensorFlow Serving and MLflow refuse all rows because of one value.
func TestOneRejectedRowDoesNotFailBatch(t *testing.T) {
	for path, where := range map[string]string{"/v1/models/iris:predict": "instances", "/invocations": "inputs"} {
		questions := 0
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			var q map[string][][]any
			if json.NewDecoder(r.Body).Decode(&q) != nil || r.URL.Path != path || q[where] == nil {
				http.NotFound(w, r)
				return
			}
			questions++
			var labels []int
			for _, row := range q[where] {
				x, ok := row[2].(float64)
				if !ok || x < 0 {
					w.WriteHeader(http.StatusBadRequest)
					fmt.Fprint(w, `{"error_code":"BAD_REQUEST","message":"Input X contains NaN."}`)
					return
				}
				labels = append(labels, classify(x))
			}
			json.NewEncoder(w).Encode(map[string]any{"predictions": labels})
		}))
		m := mustOpen(t, server.URL+path, Options{Labels: iris})
		rows := slices.Repeat(flowers, 10)
		rows[4] = ml.Row{ml.Number(1), ml.Number(1), {}, ml.Number(1)}
		rows[17] = numbers(1, 1, -1, 1) // this one has no gap, and is refused all the same
		questions = 0
		p, err := m.Predict(t.Context(), rows)
		server.Close()
		if err != nil || questions > 20 {
			t.Fatalf("%d questions, %v", questions, err)
		}
		for i := range rows {
			if bad := i == 4 || i == 17; bad != strings.Contains(p[i].Abstain, "contains NaN") || !bad && p[i].Label != i%3 {
				t.Errorf("%s, row %d: %+v", path, i, p[i])
			}
		}
	}
}

func TestPartialPredictionsSurviveServerFailure(t *testing.T) {
	var left atomic.Int32
	left.Store(1000)
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		if left.Add(-1) < 0 {
			panic(http.ErrAbortHandler)
		}
		get("feature2", `%d`)(w, r)
	})
	m := mustOpen(t, server.URL, Options{Labels: iris})
	left.Store(5)
	p, err := m.Predict(t.Context(), slices.Repeat(flowers, 10))
	if n := len(slices.DeleteFunc(p, func(p ml.Prediction) bool { return p.Abstain != "" })); err != nil || n != 5 {
		t.Errorf("%d answers, %v", n, err)
	}
}

func TestMostInformativeProbeErrorIsShown(t *testing.T) {
	slow := make(chan struct{})
	for name, test := range map[string]struct {
		server http.HandlerFunc
		want   string
	}{
		"its own words": {func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/predict" || r.Method != http.MethodPost {
				http.NotFound(w, r)
				return
			}
			w.WriteHeader(http.StatusBadRequest)
			fmt.Fprint(w, `{"error":"send me a picture"}`)
		}, "send me a picture"},
		"another label": {func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Query().Has("feature0") {
				fmt.Fprint(w, `{"prediction":"tulip"}`)
				return
			}
			fmt.Fprint(w, `{"error":"no features"}`)
		}, "the server returned tulip"},
		"TensorFlow Serving": {func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/v1/models" {
				w.WriteHeader(http.StatusBadRequest)
				fmt.Fprint(w, `{ "error": "Missing model name in request." }`)
				return
			}
			http.NotFound(w, r)
		}, "/v1/models/NAME"},
		"AirPlay": {func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Server", "AirTunes/775.3.1")
			w.WriteHeader(http.StatusForbidden)
		}, "is AirPlay of this Mac"},
		"a slow refusal": {func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/predict" && r.Method == http.MethodPost {
				<-slow
			}
			http.NotFound(w, r)
		}, "is slow"},
	} {
		server := httptest.NewServer(test.server)
		ctx, cancel := t.Context(), func() {}
		if name == "a slow refusal" {
			ctx, cancel = context.WithTimeout(ctx, 100*time.Millisecond)
		}
		m, err := Open(ctx, server.URL, Options{Labels: iris})
		cancel()
		if err != nil || !strings.Contains(strings.Join(m.Notes(), ""), test.want) {
			t.Errorf("%s: %v, notes %q", name, err, m.Notes())
		}
		if name == "a slow refusal" {
			close(slow)
		}
		server.Close()
	}
}

// On a Mac, AirPlay has [::1]:5000, and a Flask app has 127.0.0.1:5000.
func TestLocalhostIsIPv4First(t *testing.T) {
	app := serve(t, get("feature2", `%d`))
	_, port, _ := net.SplitHostPort(app.Listener.Addr().String())
	listener, err := net.Listen("tcp", "[::1]:"+port)
	if err != nil {
		t.Skip("this machine has no IPv6:", err)
	}
	airPlay := httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("it asks AirPlay") }))
	airPlay.Listener.Close()
	airPlay.Listener = listener
	airPlay.Start()
	defer airPlay.Close()
	if m, err := Open(t.Context(), "localhost:"+port, Options{Labels: iris}); err != nil || m.Notes() != nil {
		t.Errorf("%v, notes %q", err, m.Notes())
	}
}

// Until its server runs, a node takes it for Iris. Then the server says what it is.
func TestAServerThatStartsLater(t *testing.T) {
	for _, test := range []struct {
		card, api, columns, labels string
	}{
		{`{"kind":"SVC","labels":["no","yes"],"columns":[{"name":"age"}]}`, `{}`, "[age]", "[no yes]"},
		{`{}`, strings.NewReplacer("width", "age", "sepal", "fare", "petal", "class", "colour", "sex").Replace(flowerAPI), "[age fare class sex]", "[]"},
		{`{}`, `{}`, "[sepal_length sepal_width petal_length petal_width]", "[setosa versicolor virginica]"},
	} {
		var up atomic.Bool
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case !up.Load():
				panic(http.ErrAbortHandler)
			case r.URL.Path == "/card":
				fmt.Fprint(w, test.card)
			case r.URL.Path == "/openapi.json":
				fmt.Fprint(w, test.api)
			case test.labels == "[]":
				fmt.Fprint(w, `{"prediction":"survived"}`)
			default:
				fmt.Fprint(w, `{"prediction":1}`)
			}
		}))
		s := mustOpen(t, server.URL, Options{})
		flowers := dataset.Iris()
		m := s.Named(ml.Card{Labels: flowers.Labels, Columns: flowers.Columns, Target: flowers.Target}).(*Server)
		up.Store(true)
		m.Probe(t.Context(), time.Minute)
		server.Close()
		if c := m.Card(); fmt.Sprint(ml.Names(c.Columns)) != test.columns || fmt.Sprint(c.Labels) != test.labels {
			t.Errorf("%v and %v, want %s and %s", ml.Names(c.Columns), c.Labels, test.columns, test.labels)
		}
	}
}

// The names of the options are not those of the server: nothing may be asked under the name of its neighbour.
func TestFeaturesAreMatchedToServerFieldsByName(t *testing.T) {
	server := serve(t, fastAPI("/classify/", flowerAPI)) // width, sepal, petal, colour
	for names, want := range map[string]string{
		"petal colour width sepal": "petal colour width sepal",
		"a b c d":                  "a b c d", // the user knows what they mean
		"petal colour width b":     "width sepal petal colour",
		"petal colour":             "width sepal petal colour",
	} {
		m := mustOpen(t, server.URL, Options{Labels: iris, Columns: naming.Columns(strings.Fields(names))})
		columns := ml.Names(m.Card().Columns)
		row := make(ml.Row, len(columns))
		for i, name := range columns {
			row[i] = ml.Number(map[string]float64{"petal": 6, "c": 6}[name])
		}
		p, err := m.Predict(t.Context(), []ml.Row{row})
		if got := strings.Join(columns, " "); got != want || err != nil || p[0].Label != 2 || p[0].Abstain != "" {
			t.Errorf("%s: columns %s, %+v, %v", names, got, p, err)
		}
	}
}
