package pack

import (
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/cluster/identity"
	"caucus/ml"
	"caucus/node/api"
	"caucus/node/server"
)

// A Policy decides which models may go into a pack. Its errors say why one must not.
type Policy interface {
	// CheckModel is about this node's model.
	CheckModel() error
	// CheckBorrowed is about a teammate's lent model.
	CheckBorrowed(owner identity.ID, card ml.Card) error
	// Warnings are shown when this node's model leaves.
	Warnings() []string
}

// Start serves /pack, which bundles the members' shared models into one file.
func Start(s *server.Server, own Own, policy Policy) {
	get := func(*gin.Context) (any, error) {
		packed, err := Write(s.Team.CurrentView(), own, policy)
		if err != nil {
			return nil, api.NewProblem(http.StatusConflict, err.Error())
		}
		return packed, nil
	}
	s.Route("GET /pack", server.Owner, get).Doc(server.TagFiles, nil, api.Pack{},
		"Pack this node's model and the lent models into one model file.")
}
