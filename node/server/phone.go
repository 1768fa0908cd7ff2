package server

import (
	"github.com/gin-gonic/gin"
	"rsc.io/qr"

	"caucus/node/api"
)

// phone returns the address of this node without its password: the camera of anybody in the room may see it.
func (s *Server) phone(*gin.Context) (any, error) {
	url := s.Cluster.Self().URL
	code, err := qr.Encode(url, qr.M)
	if err != nil {
		return nil, internalError(err)
	}
	return api.Phone{URL: url, QR: code.PNG()}, nil
}
