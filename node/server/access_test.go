package server

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/gin-gonic/gin"
)

func TestAccessRules(t *testing.T) {
	var none Access
	for name, c := range map[string]struct {
		access          Access
		membersOnly     bool
		stranger, owner int
	}{
		"no rule":                  {none, false, 403, 403},
		"unknown rule":             {LocalOwner + 1, false, 403, 403},
		"always open":              {AlwaysOpen, true, 200, 200},
		"public":                   {Public, false, 200, 200},
		"public, members only":     {Public, true, 401, 200},
		"monitor":                  {Monitor, true, 401, 200},
		"owner":                    {Owner, false, 401, 200},
		"owner on another machine": {LocalOwner, false, 401, 403},
	} {
		s := &Server{Password: func() string { return "secret" }}
		s.MembersOnly = c.membersOnly
		s.Setup.Change = func(Change) error { return nil }
		called := false
		s.Route("GET /new", c.access, func(*gin.Context) (any, error) { called = true; return "ok", nil })
		handler := gin.New()
		handler.Use(s.guardMembersOnly)
		s.mountRoutes(handler)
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
