package server

import (
	"net/http"

	"github.com/gin-gonic/gin"
	"rsc.io/qr"

	"caucus/node/api"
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

func (s *Server) sheet(*gin.Context) (any, error) { return s.Sheet(), nil }

func (s *Server) healthy(*gin.Context) (any, error) { return api.Health{Status: "ok"}, nil }

func (s *Server) ready(*gin.Context) (any, error) {
	if err := s.Ready(); err != nil {
		return nil, problem(http.StatusServiceUnavailable, err.Error())
	}
	return api.Health{Status: "ok"}, nil
}

func (s *Server) doctor(*gin.Context) (any, error) { return s.Doctor(), nil }
