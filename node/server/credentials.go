package server

import (
	"cmp"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/cluster/identity"
	"caucus/node/api"
)

func (s *Server) currentCredentials() api.Credentials {
	password := s.Password()
	return api.Credentials{Password: password, MetricsToken: cmp.Or(s.MetricsToken, identity.MetricsToken(password))}
}

func (s *Server) credentials(c *gin.Context) (any, error) {
	c.Header("Cache-Control", "no-store")
	return s.currentCredentials(), nil
}

func (s *Server) rotateCredentials(c *gin.Context) (any, error) {
	if err := s.RotatePassword(); err != nil {
		return nil, problem(http.StatusInternalServerError, err.Error())
	}
	return s.credentials(c)
}
