package upstream

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml/dataset"
	"caucus/tests/simulation"
)

// An editedApp is a server whose handler can be replaced.
type editedApp struct {
	handler  atomic.Value // http.HandlerFunc
	requests atomic.Int32
}

func (a *editedApp) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	a.requests.Add(1)
	a.handler.Load().(http.HandlerFunc)(w, r)
}

func (a *editedApp) become(h http.HandlerFunc) { a.handler.Store(h) }

func badGateway(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusBadGateway) }

// lengthApp reads the petal length from one field, which is 0 by default. It has no page for a length of 99.
func lengthApp(method, field string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch length, err := strconv.ParseFloat("0"+r.FormValue(field), 64); {
		case r.URL.Path != "/predict" || length == 99:
			http.NotFound(w, r)
		case r.Method != method:
			w.WriteHeader(http.StatusMethodNotAllowed)
		case err != nil:
			w.WriteHeader(http.StatusBadRequest)
		default:
			fmt.Fprint(w, classify(length))
		}
	}
}

func replyWith(text string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, text) }
}

func TestAnEditedAppIsDetectedAgain(t *testing.T) {
	first := lengthApp("GET", "feature2")
	for name, c := range map[string]struct {
		app      http.HandlerFunc
		goesDown bool
		want     string
	}{
		"the same":          {first, true, "virginica"},
		"other names":       {lengthApp("GET", "petal_length"), true, "virginica"},
		"POST":              {lengthApp("POST", "feature2"), true, "virginica"},
		"POST after reload": {lengthApp("POST", "feature2"), false, "virginica"},
		"unknown names":     {lengthApp("GET", "pl"), true, "now ignores the features that it gets. Restart its node"},
		"other classes":     {replyWith("rose"), true, "restart its node"},
		"other features":    {replyWith(`{"labels":["a"],"columns":[{"name":"x"}]}`), true, `features are now "x". Restart its node`},
	} {
		for _, address := range []string{"local", "remote"} {
			t.Run(name+", "+address, func(t *testing.T) {
				simulation.Run(t, func(t *simulation.T) {
					app, m := openEditedApp(t, address == "remote", first)
					if c.goesDown {
						app.become(badGateway)
					} else {
						app.become(c.app)
					}
					says(t.T, m, "petal_length=6")
					app.become(c.app)
					got := says(t.T, m, "petal_length=6")
					m.ForgetOutage()
					if !strings.Contains(got, c.want) || (m.Notes() == nil) != (got == "virginica") {
						t.Errorf("%q with the notes %q, want %q", got, m.Notes(), c.want)
					}
					app.become(badGateway)
					time.Sleep(time.Hour)
					m.app.Check(t.Context())
					app.become(first)
					m.app.Check(t.Context())
					says(t.T, m, "petal_length=6")
					if got := says(t.T, m, "petal_length=6"); got != "virginica" || m.Notes() != nil {
						t.Errorf("the first app is back: %q with the notes %q", got, m.Notes())
					}
				})
			})
		}
	}
}

func openEditedApp(t *simulation.T, isRemote bool, h http.HandlerFunc) (*editedApp, *Server) {
	app, host := &editedApp{}, t.NewHost("ana")
	app.become(h)
	process := host.Start()
	url := process.Serve("127.0.0.1:5000", app)
	if isRemote {
		url = host.OpenTunnel(5000).URL
	}
	return app, mustOpen(t.T, url, Options{Labels: iris, Columns: dataset.Iris().Columns, Machine: process.Machine})
}

func TestOutagesOfARemoteAppCostFewRequests(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		first := lengthApp("GET", "feature2")
		app, m := openEditedApp(t, true, first)
		for i, step := range []struct {
			app      http.HandlerFunc
			length   string
			requests int32
		}{
			{badGateway, "6", 1},
			{badGateway, "6", 1},
			{first, "6", 3},
			{first, "6", 1},
			{first, "99", 1},
			{first, "6", 3},
			{first, "6", 1},
		} {
			app.become(step.app)
			app.requests.Store(0)
			got := says(t.T, m, "sepal_length=1 sepal_width=1 petal_width=1 petal_length="+step.length)
			if n := app.requests.Load(); n != step.requests {
				t.Errorf("step %d took %d requests, want %d: %s", i, n, step.requests, got)
			}
		}
	})
}

func TestARefusedConnectionCountsAsARestart(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		host := t.NewHost("ana")
		app := host.Start()
		url := app.Serve("127.0.0.1:5000", lengthApp("GET", "feature2"))
		m := mustOpen(t.T, url, Options{Labels: iris, Columns: dataset.Iris().Columns, Machine: host.Start().Machine})
		app.Kill()
		says(t.T, m, "petal_length=6")
		host.Start().Serve("127.0.0.1:5000", lengthApp("GET", "petal_length"))
		if got := says(t.T, m, "petal_length=6"); got != "virginica" {
			t.Error(got)
		}
	})
}
