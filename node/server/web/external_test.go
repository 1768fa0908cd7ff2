//go:build full

package web_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node"
	"caucus/node/api"
	"caucus/node/model/upstream"
)

func TestAMapOverATeammatesAppIsDrawnOnlyOnRequest(t *testing.T) {
	var requests atomic.Int64
	routes := http.NewServeMux()
	routes.HandleFunc("GET /predict", func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		fmt.Fprintf(w, `{"prediction": %d}`, min(strings.Count(r.URL.RawQuery, "=1"), 2))
	})
	app, iris := httptest.NewServer(routes), dataset.Iris()
	defer app.Close()
	model, err := upstream.Open(t.Context(), app.URL, upstream.Options{Labels: iris.Labels, Columns: iris.Columns})
	must.NoError(t, err)
	nodes := startNodes(t, iris, 1)
	startNode(t, node.Config{Model: model}, nodes)
	team := api.NewClient(nodes[0].URL(), strings.SplitN(nodes[0].WebUILink(), "password=", 2)[1])
	if _, err := team.Scoreboard(t.Context(), api.Options{}); err != nil { // waits for validation, which asks the app too
		t.Fatal(err)
	}
	requests.Store(0)

	p := open(t, nodes[0].WebUILink())
	p.see("#map-offer", "100 rows")
	p.see("#votes", "flask")
	p.holds(`document.querySelector("#map-area").ariaBusy !== "true" && !document.querySelector("#map-say")`)
	if n := requests.Load(); n > 50 {
		t.Errorf("an idle page caused %d requests", n)
	}
	p.click("#map-draw")
	p.wait(`document.querySelectorAll("#map-say .region").length > 0 && document.querySelector("#map-area").ariaBusy === "false"`)
	if n := requests.Load(); n < 100 || n > 150 {
		t.Errorf("the page and one map caused %d requests", n)
	}
	app.Close()
	p.wait(texts("#members .state") + ` === "down,online"`)
	p.clean()
}
