package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
)

// Setup lets a node's owner read and change its settings on its web page.
type Setup struct {
	Fixed  string // reason why the page cannot change the node; used if Change is nil
	Now    func() api.Setup
	Change func(to api.Settings, confirmed bool) error // restarts the node, and returns when it runs again
}

// whyReadOnly returns why the request may not change this node's settings, or "" if it may.
func (s *Server) whyReadOnly(r *http.Request) string {
	if s.Setup.Change == nil {
		return cmp.Or(s.Setup.Fixed, "A program has started this node, so its settings are in that program.")
	}
	if !s.IsLocal(r) {
		return fmt.Sprintf("A node can be changed only on its own machine. There, open the link that its terminal shows: http://localhost:%d/...", s.Port)
	}
	return ""
}

func (s *Server) setup(c *gin.Context) (any, error) {
	c.Header("Cache-Control", "no-store")
	if reason := s.whyReadOnly(c.Request); reason != "" {
		return api.Setup{Fixed: reason}, nil
	}
	return s.Setup.Now(), nil
}

func (s *Server) changeSetup(c *gin.Context) (any, error) {
	var to api.Settings
	body := json.NewDecoder(c.Request.Body)
	body.DisallowUnknownFields()
	if err := body.Decode(&to); err != nil {
		return nil, fmt.Errorf(`these settings cannot be read: %w. Send JSON such as {"model": "tree"}. GET /settings has all that can be changed here`, err)
	}
	if err := s.Setup.Change(to, c.Query("confirm") == "true"); err != nil {
		return nil, err
	}
	return s.Setup.Now(), nil
}
