package pack

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/export"
	"caucus/node/server"
)

// Start serves /pack, which bundles the members' shared models into one file. ownCopy is this node's shared model file, or
// nil.
func Start(s *server.Server, ownCopy []byte, policy export.Policy) {
	get := func(*gin.Context) (any, error) {
		packed, err := Write(s.Team.Now(), ownCopy, policy)
		if err != nil {
			return nil, api.NewProblem(http.StatusConflict, err.Error())
		}
		return packed, nil
	}
	s.Route("GET /pack", server.Owner, get).Doc(nil, api.Pack{},
		"Pack this node's model and the lent models into one model file.")
}
