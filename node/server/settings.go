package server

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
)

// Setup lets a node's owner read and change its settings in the web UI.
type Setup struct {
	Fixed  string // why the web UI cannot change the node's table and model; if Change is nil, nothing can change
	Now    func() api.Setup
	Change func(Change) error // restarts the node, and returns when it runs again

	OnLeave func() (warning string) // is called before the node leaves its team; may be nil

	// Command returns the shell command that changes a setting of the node at an address, or "". It may be nil.
	Command func(address, setting, value string) string
}

// A Change is a request of PATCH /settings.
type Change struct {
	To          api.Settings
	IsConfirmed bool
	MustLast    bool   // refuse it if a variable or the --config file would undo it at the next start
	Seen        string // if not empty, refuse it unless this is still api.Setup.Revision
}

// whyReadOnly returns why the request may not change this node's settings, or "" if it may.
func (s *Server) whyReadOnly(r *http.Request) string {
	if s.Setup.Change == nil {
		return cmp.Or(s.Setup.Fixed, "Another program started this node, so change its settings there.")
	}
	if !s.IsLocal(r) {
		return fmt.Sprintf("A node can be changed only on its own machine. There, open the link that its terminal shows: http://localhost:%d/...", s.Port)
	}
	return ""
}

func (s *Server) setup(c *gin.Context) (any, error) {
	c.Header("Cache-Control", "no-store")
	return s.setupFor(c), nil
}

func (s *Server) setupFor(c *gin.Context) api.Setup {
	if reason := s.whyReadOnly(c.Request); reason != "" {
		return api.Setup{Fixed: reason}
	}
	return s.Setup.Now()
}

func (s *Server) changeSetup(c *gin.Context) (any, error) {
	var to api.Settings
	body := json.NewDecoder(c.Request.Body)
	body.DisallowUnknownFields()
	if err := body.Decode(&to); err != nil {
		return nil, fmt.Errorf(`invalid settings: %w. Send JSON such as {"model": "tree"}; GET /settings lists the fields`, err)
	}
	change := Change{To: to, IsConfirmed: c.Query("confirm") == "true", MustLast: c.Query("lasting") == "true", Seen: c.Query("seen")}
	if err := s.Setup.Change(change); err != nil {
		return nil, err
	}
	return s.Setup.Now(), nil
}

type settingsQuery struct {
	Confirm bool   `query:"confirm" description:"go ahead with a change that got status 409"`
	Lasting bool   `query:"lasting" description:"refuse what a variable or the config file would undo at the next start"`
	Seen    string `query:"seen" description:"the revision from GET /settings; if it has changed since, the status is 412. An invitation that changes settings then gets 409"`
}
