package node_test

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

func TestOnlyPublicRoutesWorkWithoutPassword(t *testing.T) {
	simulation.Run(t, testOnlyPublicRoutesWorkWithoutPassword)
}

func testOnlyPublicRoutesWorkWithoutPassword(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age"))
	for _, c := range []struct {
		method, path string
		status       int
	}{
		{"GET", "/predict?Age=1", 200},
		{"GET", "/consensus?Age=1", 200},
		{"GET", "/card", 200},
		{"GET", "/healthz", 200},
		{"GET", "/readyz", 200},
		{"HEAD", "/healthz", 200},
		{"HEAD", "/readyz", 200},
		{"GET", "/openapi.json", 200},
		{"GET", "/docs", 200},
		{"GET", "/v2", 200},
		{"GET", "/", 200},
		{"GET", "/members", 401},
		{"GET", "/rounds", 401},
		{"GET", "/labels", 401},
		{"GET", "/weights", 401},
		{"GET", "/events", 401},
		{"GET", "/metrics", 401},
		{"GET", "/doctor", 401},
		{"POST", "/labels", 401},
		{"POST", "/members/ana/remove", 401},
	} {
		// A proxy on the same machine makes every request look like this.
		req, _ := http.NewRequest(c.method, n.URL()+c.path, nil)
		req.Host = "localhost"
		resp, err := t.Local.Client().Do(req)
		must.NoError(t, err)
		resp.Body.Close()
		if resp.StatusCode != c.status {
			t.Errorf("%s %s: %s, want %d", c.method, c.path, resp.Status, c.status)
		}
		if c.status == 401 && c.method == "GET" && c.path != "/events" {
			req.Header.Set("Authorization", "Bearer "+nodetest.Password(n.Node))
			if resp, err = t.Local.Client().Do(req); err != nil || resp.StatusCode != 200 {
				t.Errorf("%s with the password: %v %v", c.path, resp, err)
			}
			resp.Body.Close()
		}
	}
}

func TestPredictionRoutesHandleAllRequestFormats(t *testing.T) {
	simulation.Run(t, testPredictionRoutesHandleAllRequestFormats)
}

func testPredictionRoutesHandleAllRequestFormats(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age", "Fare"))
	for _, c := range []struct{ path, body, want string }{
		{"/predict?feature0=1&feature1=2", "", `{"prediction":1,"label":"yes","probabilities":{"no":0,"yes":1},"model":"test","name":"ana"}`},
		{"/predict?feature0=1", "", `"error":"feature1 (Fare) is missing.`},
		{"/predict?feature1=1&feature2=2", "", `"notes":["numbered features count from 0: send feature0 to feature1, where feature0 is Age"]`},
		{"/consensus?feature1=1&feature2=2", "", `"notes":["numbered features count from 0: send feature0 to feature1, where feature0 is Age"]`},
		{"/predict", `{"features":[1,null]}`, `{"prediction":1,`},
		{"/predict", `{"features":[1]}`, `"error":"row 1 has 1 values, and this node has 2 features: Age, Fare`},
		{"/predict", `{"instances":[[1,2],{"Age":3}]}`, `{"predictions":[1,1],"labels":["yes","yes"],"classes":["no","yes"],"probabilities":[[0,1],[0,1]],`},
		{"/predict", `{"instances":[{"age":1},{"AGE":2},{"age":1,"A.g.e":NaN}]}`, `{"predictions":[1,1,1],`},
		{"/predict", `{"features"`, `"error":"the body is not valid JSON`},
		{"/predict", `{}`, `"error":"the request has no feature values: try ?Age=0&Fare=0"`},
		{"/consensus?Age=1&quorum=2", "", `"error":"only 1 voted, but the quorum is 2: there are no other members.`},
		{"/consensus?Age=1&method=luck", "", `"error":"unknown method \"luck\"`},
		{"/consensus?Agee=1", "", `"clear":false,"doubt":"no voter got a value that it knows"`},
		{"/consensus?Agee=1", "", `"notes":["unknown feature \"Agee\": did you mean Age?"]`},
		{"/consensus", `{"instances":[[1,2],[3,4]],"method":"soft"}`, `{"results":[{"prediction":1,"label":"yes","shares":[0,1],"counted":1,"unanimous":true,"agreement":1,"clear":true},`},
		{"/consensus/table", `{"csv":"Age;Fare\n1;2\n"}`, `{"header":"Age;Fare;prediction;agreement;ana\n","rows":"1;2;yes;1;yes\n","members":["ana"],`},
		{
			"/v2/models/ana/infer", `{"id":"7","inputs":[{"name":"x","shape":[1,2],"datatype":"FP64","data":[[1,2]]}]}`,
			`{"model_name":"ana","id":"7","outputs":[{"name":"predict","shape":[1,1],"datatype":"BYTES","data":["yes"]},{"name":"predict_proba","shape":[1,2],"datatype":"FP64","data":[0,1]}]}`,
		},
		{"/v2/models/consensus/infer", `{"inputs":[{"name":"Age","shape":[1],"datatype":"INT64","data":[1]}]}`, `"data":["yes"]`},
		{"/v2/models/none/infer", `{}`, `{"error":"unknown model \"none\": use ana or consensus"}`},
	} {
		var got string
		if c.body == "" {
			got = get(n, c.path)
		} else {
			resp, err := t.Local.Client().Post(n.URL()+c.path, "application/json", strings.NewReader(c.body))
			must.NoError(t, err)
			body, _ := io.ReadAll(resp.Body)
			resp.Body.Close()
			got = string(body)
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s %.200s:\ngot  %.2000s\nwant %s", c.path, c.body, got, c.want)
		}
	}
}

func TestLargeRequestsNeedPassword(t *testing.T) {
	simulation.Run(t, testLargeRequestsNeedPassword)
}

func testLargeRequestsNeedPassword(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age"))
	ask := func(rows int, password string) int {
		body := []byte(`{"instances":[` + strings.TrimSuffix(strings.Repeat("[1],", rows), ",") + `]}`)
		req, _ := http.NewRequest("POST", n.URL()+"/consensus", bytes.NewReader(body))
		req.Header.Set("Authorization", "Bearer "+password)
		resp, err := t.Local.Client().Do(req)
		must.NoError(t, err)
		defer resp.Body.Close()
		io.Copy(io.Discard, resp.Body)
		return resp.StatusCode
	}
	for _, c := range []struct {
		rows     int
		password string
		status   int
	}{{1000, "", 200}, {30_000, "", 400}, {400_000, "", 413}, {30_000, nodetest.Password(n.Node), 200}} {
		if got := ask(c.rows, c.password); got != c.status {
			t.Errorf("%d rows, password %q: %d, want %d", c.rows, c.password, got, c.status)
		}
	}
}

// wideModel has 1,000 features and is slow. It records the most rows that it has had at once.
type wideModel struct{ rows, peak atomic.Int64 }

func (*wideModel) Card() ml.Card {
	card := ml.Card{Kind: "wide", Labels: []string{"no", "yes"}}
	for j := range 1000 {
		card.Columns = append(card.Columns, ml.Column{Name: fmt.Sprint("c", j)})
	}
	return card
}

func (m *wideModel) Predict(_ context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	m.peak.Store(max(m.peak.Load(), m.rows.Add(int64(len(rows)))))
	defer m.rows.Add(-int64(len(rows)))
	time.Sleep(100 * time.Millisecond)
	return make([]ml.Prediction, len(rows)), nil
}

func TestSmallRequestsForAWideModelShareOneMemoryLimit(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		model := &wideModel{}
		client := strangerOf(start(t, t.TempDir(), "ana", model))
		rows := slices.Repeat([]api.Features{{ByName: map[string]ml.Value{"c0": ml.Number(1)}}}, 900)
		var guests sync.WaitGroup
		for range 4 {
			guests.Go(func() {
				if _, err := client.Batch(t.Context(), rows, api.Options{}); err != nil {
					t.Error(err)
				}
			})
		}
		guests.Wait()
		if peak := model.peak.Load(); peak > 2*900 {
			t.Errorf("%d rows were in memory at once", peak)
		}
	})
}

func TestVotesAreSentAsTheyCome(t *testing.T) { simulation.Run(t, testVotesAreSentAsTheyCome) }

func testVotesAreSentAsTheyCome(t *simulation.T) {
	n := start(t, t.TempDir(), "ana", passengers(1, "Age"))
	req, _ := http.NewRequest("POST", n.URL()+"/consensus", strings.NewReader(`{"features":{"Age":1}}`))
	req.Header.Set("Accept", "text/event-stream")
	resp, err := t.Local.Client().Do(req)
	must.NoError(t, err)
	defer resp.Body.Close()
	body, _ := io.ReadAll(resp.Body)
	vote, answer := strings.Index(string(body), "event:vote\n"), strings.Index(string(body), "event:answer\n")
	if vote < 0 || answer < vote {
		t.Errorf("got %s", body)
	}
}

func TestDoubleEncodedAndAzureMLBodiesAreAccepted(t *testing.T) {
	simulation.Run(t, testDoubleEncodedAndAzureMLBodiesAreAccepted)
}

func testDoubleEncodedAndAzureMLBodiesAreAccepted(t *simulation.T) {
	_, pears, _ := strings.Cut(fruits("pear", 150), "\n")
	ana := startWith(t, t.TempDir(), "ana", fruits("plum", 30)+pears)
	for _, body := range []string{`"{\"weight\": 31, \"width\": 4}"`, `{"data": [{"weight": 31, "width": 4}]}`, `{"data": [[31, 4]]}`} {
		if reply := post(ana, "/consensus", body); !strings.Contains(reply, `"label":"plum"`) {
			t.Errorf("%s: %s", body, reply)
		}
	}
}
