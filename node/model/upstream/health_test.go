package upstream_test

import (
	"context"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/node/model/upstream"
	"caucus/tests/simulation"
)

func TestHealthChecksThroughATunnelAreFew(t *testing.T) {
	for status, limit := range map[int]int64{http.StatusNotFound: 48, http.StatusBadGateway: 80} {
		t.Run(http.StatusText(status), func(t *testing.T) {
			simulation.Run(t, func(t *simulation.T) { testHealthChecks(t, status, limit) })
		})
	}
}

func testHealthChecks(t *simulation.T, status int, limit int64) {
	var requests atomic.Int64
	host := t.NewHost("ana")
	process := host.Start()
	process.Serve("127.0.0.1:5000", http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		requests.Add(1)
		w.WriteHeader(status)
	}))
	server, err := upstream.Open(t.Context(), host.OpenTunnel(5000).URL, upstream.Options{Machine: process.Machine})
	must.NoError(t, err)
	requests.Store(0)
	day, cancel := context.WithTimeout(t.Context(), 24*time.Hour)
	defer cancel()
	isDown := false
	server.Monitor(day, func(down bool) { isDown = down })
	t.Logf("status %d: %d requests in a day", status, requests.Load())
	if n := requests.Load(); n == 0 || n > limit || isDown != (status == http.StatusBadGateway) {
		t.Errorf("down: %v; want 1 to %d requests", isDown, limit)
	}
}
