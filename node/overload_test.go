package node_test

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"caucus/ml"
	"caucus/node/nodetest"
	"caucus/tests/simulation"
)

// serial is an external model that needs 50 ms for a call, and serves one at a time.
type serial struct {
	always
	isRowWise bool
	perRow    time.Duration // on top of that
	calls     atomic.Int64
}

func (m *serial) Properties() ml.Properties {
	return ml.Properties{Concurrency: 1, RowWise: m.isRowWise}
}

func (m *serial) Predict(ctx context.Context, rows []ml.Row) ([]ml.Prediction, error) {
	m.calls.Add(1)
	time.Sleep(50*time.Millisecond + time.Duration(len(rows))*m.perRow)
	return m.always.Predict(ctx, rows)
}

// crowd posts a body from many clients at once. Each reply begins with its status and its Retry-After header.
func crowd(n *running, clients int, path, body, password string) []string {
	replies := make([]string, clients)
	var all sync.WaitGroup
	for i := range replies {
		all.Go(func() {
			req, _ := http.NewRequest(http.MethodPost, n.URL()+path, strings.NewReader(body))
			req.Header.Set("Content-Type", "application/json")
			req.Header.Set("Authorization", "Bearer "+password)
			resp, err := n.t.Local.Client().Do(req)
			if err != nil {
				n.t.Error(err)
				return
			}
			defer resp.Body.Close()
			text, _ := io.ReadAll(resp.Body)
			replies[i] = fmt.Sprintf("%d %s %s", resp.StatusCode, resp.Header.Get("Retry-After"), text)
		})
	}
	all.Wait()
	return replies
}

func countWith(replies []string, text string) (n int) {
	for _, reply := range replies {
		if strings.Contains(reply, text) {
			n++
		}
	}
	return n
}

func TestOverloadShedsOnlyGuests(t *testing.T) {
	const clients, row, batch = 80, `{"features": [30]}`, `{"instances": [[30], [40]]}`
	const tensor = `{"inputs": [{"name": "Age", "shape": [1], "datatype": "FP64", "data": [30]}]}`
	const patiently, voted = "/consensus?wait=all&timeout=10s", `"counted":2`
	for name, c := range map[string]struct {
		isRemote, hasPassword bool
		path, body            string
		served, shed          string // what such replies contain; none may be shed if that is empty
	}{
		"/predict says when to retry":        {path: "/predict", body: row, served: `"label"`, shed: "503 1 "},
		"so does Open Inference":             {path: "/v2/models/ana/infer", body: tensor, served: "200 ", shed: "503 1 "},
		"/consensus names the busy member":   {path: "/consensus?wait=all", body: row, served: voted, shed: "ana is busy"},
		"a batch has a note for old clients": {path: "/consensus", body: batch, served: voted, shed: "too busy to vote: ana"},
		"a teammate's guest":                 {isRemote: true, path: patiently, body: row, served: voted, shed: `"busy"`},
		"the password waits":                 {hasPassword: true, path: "/predict", body: row, served: `"label"`},
		"a teammate's password waits":        {isRemote: true, hasPassword: true, path: patiently, body: row, served: voted},
		"a teammate's batch waits":           {isRemote: true, path: patiently, body: batch, served: voted},
	} {
		simulation.RunCase(t, name, func(t *simulation.T) {
			ana := start(t, t.TempDir(), "ana", &serial{always: passengers(1, "Age")})
			bo := start(t, t.TempDir(), "bo", passengers(1, "Age"), ana)
			asked, secret := ana, ""
			if c.isRemote {
				asked = bo
			}
			if c.hasPassword {
				secret = nodetest.Password(asked.Node)
			}
			replies := crowd(asked, clients, c.path, c.body, secret)
			served := countWith(replies, c.served)
			shed := clients - served
			if c.shed == "" && shed > 0 || c.shed != "" && (shed == 0 || served < 20 || countWith(replies, c.shed) != shed) {
				t.Errorf("%d served; the last reply: %s", served, replies[clients-1])
			}
			shows(t, ana, "/metrics", fmt.Sprintf("caucus_model_shed_requests_total %d\n", shed))
		})
	}
}

func TestWideRowsOfGuestsAreMerged(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		model := &serial{always: passengers(1, "Age"), isRowWise: true}
		ana := start(t, t.TempDir(), "ana", model)
		model.calls.Store(0)
		replies := crowd(ana, 32, "/predict", `{"features": [30]`+strings.Repeat(" ", 1000)+"}", "")
		if served := countWith(replies, `"label"`); served != 32 || model.calls.Load() > 3 {
			t.Errorf("%d served in %d calls", served, model.calls.Load())
		}
		model.calls.Store(0)
		replies = crowd(ana, 8, "/predict", `{"features": [30]`+strings.Repeat(" ", 700_000)+"}", "")
		if served := countWith(replies, `"label"`); served != 8 || model.calls.Load() < 4 {
			t.Errorf("over 2 MB were in progress: %d served in %d calls", served, model.calls.Load())
		}
	})
}

func TestAnExplanationNamesTheMemberThatWasTooBusyForIt(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		ana := start(t, t.TempDir(), "ana", &serial{always: passengers(1, "Age"), perRow: 5 * time.Millisecond})
		start(t, t.TempDir(), "bo", passengers(1, "Age"), ana)
		replies := crowd(ana, 80, "/consensus?wait=all", `{"features": [30], "why": true}`, "")
		if countWith(replies, "too busy to take part in the explanation: ana") == 0 {
			t.Errorf("the last reply: %s", replies[79])
		}
	})
}
