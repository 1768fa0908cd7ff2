package server_test

import (
	"context"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/labels"
	"caucus/node/server"
	"caucus/tests/simulation"
)

// After Ctrl-C, the user takes the rows for not stored.
func TestLabelledTableOfACancelledRequestIsNotStored(t *testing.T) {
	simulation.Run(t, func(t *simulation.T) {
		s := &server.Server{Team: newTeam(t), Password: func() string { return "secret" }}
		store, err := labels.Start(s, labels.Config{}, nil)
		must.NoError(t, err)
		handler := s.Handler()
		label := func(ctx context.Context) (stored int) {
			table := strings.NewReader(`{"csv": "Age,method,Survived\n61,air,yes\n20,sea,no\n"}`)
			request := httptest.NewRequestWithContext(ctx, http.MethodPost, "/labels/table", table)
			request.Header.Set("Authorization", "Bearer secret")
			handler.ServeHTTP(httptest.NewRecorder(), request)
			return store.Labels().Given["ana"]
		}
		cancelled, cancel := context.WithCancel(t.Context())
		cancel()
		if stored := label(cancelled); stored != 0 {
			t.Errorf("a cancelled request has stored %d rows", stored)
		}
		if stored := label(t.Context()); stored != 2 {
			t.Errorf("a whole request has stored %d rows, want 2", stored)
		}
	})
}
