package node_test

import (
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/dataset"
	"caucus/node/api"
	"caucus/node/model/upstream"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// startFailingApp starts a node whose app replies with status and an error text, while that is not 0.
func startFailingApp(t *simulation.T, join *running) (_ *running, status *atomic.Int32) {
	status, iris := &atomic.Int32{}, dataset.Iris()
	url := t.Local.Serve("127.0.0.1:0", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if code := int(status.Load()); code != 0 {
			http.Error(w, `{"error":"its own words, `+r.URL.Query().Get("appid")+`"}`, code)
			return
		}
		new(flakyApp).ServeHTTP(w, r)
	}))
	options := upstream.Options{Machine: t.Local.Machine, Labels: iris.Labels, Columns: iris.Columns}
	model, err := upstream.Open(t.Context(), url+"/predict?appid=a1b2c3d4", options)
	must.NoError(t, err)
	return start(t, t.TempDir(), "bo", model, join), status
}

func TestOnlyItsOwnerReadsTheErrorOfAnApp(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		const row = "?features=5.1,3.5,1.4,0.2&wait=all"
		const tensor = `{"inputs":[{"name":"x","shape":[1,4],"datatype":"FP64","data":[5.1,3.5,1.4,0.2]}]}`
		ana, _ := startApp(t, "ana")
		bo, status := startFailingApp(t, ana)
		for code, want := range map[int32]string{400: "400 Bad Request", 200: "no valid prediction"} {
			status.Store(code)
			shows(t, bo, "/consensus"+row, "its own words, [key]")
			for _, reply := range []string{
				get(bo, "/consensus"+row),
				get(bo, "/predict"+row),
				post(bo, "/v2/models/bo/infer", tensor),
				get(ana, "/consensus"+row),
				get(ana, "/consensus"+row, nodetest.Password(ana.Node)),
			} {
				if strings.Contains(reply, "own words") || !strings.Contains(reply, want) {
					t.Errorf("status %d: %s", code, reply)
				}
			}
		}
	})
}

func TestBatchWaitsOutTeammatesRateLimit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana, _ := startApp(t, "ana")
		_, status := startFailingApp(t, ana)
		settledWeights(t, ana)
		status.Store(http.StatusTooManyRequests)
		time.AfterFunc(59*time.Second, func() { status.Store(0) })
		output, messages, err := predictFile(t, ana, api.Options{})
		if err != nil || !strings.HasSuffix(output, ",setosa,setosa\n") || !strings.Contains(messages, "rate limit") {
			t.Errorf("a limit that ends: %q, %q, %v", output, messages, err)
		}
		status.Store(http.StatusTooManyRequests)
		_, messages, err = predictFile(t, ana, api.Options{})
		if err != nil || !strings.Contains(messages, "429 Too Many Requests. It still does after a minute") {
			t.Errorf("a limit that never ends: %q, %v", messages, err)
		}
	})
}
