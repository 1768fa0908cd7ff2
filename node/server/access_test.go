package server_test

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gin-gonic/gin"

	"caucus/cluster"
	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/node/server"
	"caucus/node/team"
	"caucus/tests/simulation"
)

// newTeam returns a team of one member, for a server without a node.
func newTeam(t *simulation.T) *team.Team {
	folder, err := state.OpenFolder(t.TempDir(), "ana")
	must.NoError(t, err)
	t.Cleanup(func() { folder.Close() })
	log, noURL := slog.New(slog.DiscardHandler), func() string { return "" }
	c, err := cluster.New(cluster.Config{Machine: t.Local.Machine, Folder: folder, Local: noURL, Public: noURL, Log: log})
	must.NoError(t, err)
	t.Cleanup(func() { c.Close() })
	alone := team.New(c, folder, log, survival(), team.Card{})
	t.Cleanup(func() { alone.Close() })
	return alone
}

func TestAccessRules(t *testing.T) { simulation.Run(t, testAccessRules) }

func testAccessRules(t *simulation.T) {
	alone := newTeam(t)
	var none server.Access
	for name, c := range map[string]struct {
		access          server.Access
		membersOnly     bool
		stranger, owner int
	}{
		"no rule":                  {none, false, 403, 403},
		"unknown rule":             {server.LocalOwner + 1, false, 403, 403},
		"always open":              {server.AlwaysOpen, true, 200, 200},
		"public":                   {server.Public, false, 200, 200},
		"public, members only":     {server.Public, true, 401, 200},
		"monitor":                  {server.Monitor, true, 401, 200},
		"owner":                    {server.Owner, false, 401, 200},
		"owner on another machine": {server.LocalOwner, false, 401, 403},
	} {
		s := &server.Server{Team: alone, Password: func() string { return "secret" }}
		s.MembersOnly = c.membersOnly
		s.Setup.Change = func(server.Change) error { return nil }
		called := false
		s.Route("GET /new", c.access, func(*gin.Context) (any, error) { called = true; return "ok", nil })
		handler := s.Handler()
		for password, want := range map[string]int{"wrong": c.stranger, "secret": c.owner} {
			request, reply := httptest.NewRequest(http.MethodGet, "/new", nil), httptest.NewRecorder()
			request.Header.Set("Authorization", "Bearer "+password)
			called = false
			handler.ServeHTTP(reply, request)
			if reply.Code != want || called != (want == http.StatusOK) {
				t.Errorf("%s, with the password %q: status %d, want %d; the handler ran: %v", name, password, reply.Code, want, called)
			}
		}
	}
}
