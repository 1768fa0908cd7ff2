package socket

import (
	"context"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"caucus/cluster/machine"
	"caucus/cluster/session"
)

// "caucus leave" waits for the pending dials.
func TestCancelledDialDoesNotWaitForHangingNode(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	hanging := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		cancel()
		<-r.Context().Done()
	}))
	defer hanging.Close()
	start := time.Now()
	_, err := Dial(ctx, machine.This(), hanging.URL, false)
	if took := time.Since(start); err == nil || took >= session.HandshakeTimeout {
		t.Errorf("got %v after %v", err, took)
	}
}
