package server

import (
	"cmp"
	"encoding/csv"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/gin-gonic/gin"

	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/addon/uploads"
	"caucus/node/api"
)

// Setup lets the owner of a node change it on its page.
type Setup struct {
	Files  *uploads.Store
	Fixed  string // why that is not possible; then it needs nothing more
	Now    func() api.Setup
	Change func(to api.Settings, confirmed bool) error // returns when the new node runs
}

// whyReadOnly says why a request cannot change this node, or nothing.
func (s *Server) whyReadOnly(r *http.Request) string {
	if s.Setup.Change == nil {
		return cmp.Or(s.Setup.Fixed, "A program has started this node, so its settings are in that program.")
	}
	if !s.IsLocal(r) {
		return fmt.Sprintf("A node can be changed only on its own machine. There, open the link that its terminal shows: http://localhost:%d/...", s.Port)
	}
	return ""
}

// changing guards a route that changes the node, or shows its uploads. Reading and learning take their time.
func (s *Server) changing(handle func(*gin.Context) (any, error)) func(*gin.Context) (any, error) {
	return func(c *gin.Context) (any, error) {
		if reason := s.whyReadOnly(c.Request); reason != "" {
			return nil, problem(http.StatusForbidden, reason)
		}
		_ = http.NewResponseController(c.Writer).SetWriteDeadline(time.Time{})
		return handle(c)
	}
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

func (s *Server) listFiles(*gin.Context) (any, error) { return s.Setup.Files.List(), nil }

func (s *Server) deleteFile(c *gin.Context) (any, error) {
	err := s.Setup.Files.Delete(c.Param("name"))
	return s.Setup.Files.List(), err
}

func (s *Server) putFile(c *gin.Context) (any, error) {
	if c.Request.ContentLength > uploads.MaxBytes {
		return nil, problem(http.StatusRequestEntityTooLarge, fmt.Sprintf("an upload can have %d GB at most. Take a part, or name it in a terminal: caucus serve FILE", uploads.MaxBytes>>30))
	}
	defer discardBody(c)
	return s.Setup.Files.Put(c.Param("name"), c.Request)
}

func (s *Server) previewFile(c *gin.Context) (any, error) {
	path, err := s.Setup.Files.Path(c.Param("name"))
	if err != nil {
		return nil, err
	}
	o := dataset.Options{Label: c.Query("label"), As: c.Query("as"), Layout: table.Layout{Sheet: c.Query("sheet")}}
	names := csv.NewReader(strings.NewReader(c.Query("drop")))
	names.LazyQuotes = true
	o.Drop, _ = names.Read() // it may have none
	for _, m := range s.Team.Now().Members[1:] {
		if m.Profile != nil && m.Target != "" {
			o.TeamLabels = append(o.TeamLabels, m.Target)
		}
	}
	return s.Setup.Files.Preview(path, o)
}
