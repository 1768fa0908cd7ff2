package server

import (
	"encoding/json"
	"net/http"

	"github.com/gin-gonic/gin"
	"rsc.io/qr"

	"caucus/node/api"
	"caucus/node/privacy"
)

// phone returns the node's URL as a QR code. The URL omits the password, since anybody in the room may scan the code.
func (s *Server) phone(*gin.Context) (any, error) {
	url := s.Team.Cluster.Self().URL
	code, err := qr.Encode(url, qr.M)
	if err != nil {
		return nil, internalError(err)
	}
	return api.Phone{URL: url, QR: code.PNG()}, nil
}

func (s *Server) sheet(*gin.Context) (any, error) { return s.Facts().Report(), nil }

func (s *Server) sheetForPage(c *gin.Context) (any, error) { return s.factsForPage(c).Report(), nil }

func (s *Server) factsForPage(c *gin.Context) privacy.Facts {
	f := s.Facts()
	f.InWebUI, f.HasControls = true, s.whyReadOnly(c.Request) == "" && s.Setup.Fixed == ""
	return f
}

func (s *Server) healthy(*gin.Context) (any, error) { return api.Health{Status: "ok"}, nil }

func (s *Server) ready(*gin.Context) (any, error) {
	if err := s.Ready(); err != nil {
		return nil, problem(http.StatusServiceUnavailable, err.Error())
	}
	return api.Health{Status: "ok"}, nil
}

// AnswerProbe replies to /healthz and /readyz while a port has no node, as during a change of settings. It reports
// whether the request was one of those. All others wait for the node.
func AnswerProbe(w http.ResponseWriter, r *http.Request) bool {
	status := http.StatusOK
	var body any = api.Health{Status: "ok"}
	switch {
	case r.Method != http.MethodGet && r.Method != http.MethodHead:
		return false
	case r.URL.Path == "/readyz":
		status = http.StatusServiceUnavailable
		body = api.NewProblem(status, "this node is starting")
		w.Header().Set("Retry-After", "1")
	case r.URL.Path != "/healthz":
		return false
	}
	w.Header().Set("Content-Type", "application/json; charset=utf-8")
	w.WriteHeader(status)
	_ = json.NewEncoder(w).Encode(body) // fails only if the client has gone
	return true
}

func (s *Server) doctor(*gin.Context) (any, error) { return s.Doctor(), nil }

func (s *Server) stop(*gin.Context) (any, error) {
	if s.Stop == nil {
		return nil, problem(http.StatusConflict, "another program runs this node, so stop it there")
	}
	s.Stop() // the shutdown waits for this reply
	return api.Stopping{Status: "stopping"}, nil
}

// stopOnly stops this node, but not the rest of its demo. It is a route, since a node ignores an option that it does not know.
func (s *Server) stopOnly(c *gin.Context) (any, error) {
	if s.StopOnly == nil {
		return s.stop(c)
	}
	s.StopOnly()
	return api.Stopping{Status: "stopping"}, nil
}
