package server

import (
	"fmt"
	"net/http"

	"github.com/gin-gonic/gin"

	"caucus/ml/dataset"
	"caucus/node/api"
)

// RecognisedPersons are those of the training table, if its owner has not stated them.
type RecognisedPersons struct {
	Column  string                             // empty without such persons
	Has     func(cell string) bool             // reports whether a cell of Column names one of them
	Command func(setting, value string) string // returns the command that changes a setting of this node
}

// checkPersons serves POST /persons/check. If a file is about the persons of the table, their ids may predict the target
// well. Only the owner can weigh that against privacy.
func (s *Server) checkPersons(c *gin.Context) (any, error) {
	var asked api.PersonIDs
	if err := DecodeJSON(c, &asked); err != nil {
		return nil, err
	}
	persons := s.Persons
	known := 0
	for _, id := range asked.IDs {
		if persons.Column != "" && persons.Has(id) {
			known++
		}
	}
	if 2*known <= len(asked.IDs) {
		return api.KnownPersons{Known: known}, nil
	}
	const text = "%d of its %d values of %s are also in your table. That column seems to identify persons, so the team ignores it.\n" +
		"To learn from it, though anyone who guesses an id can then get its prediction: %s\nTo leave it out: %s"
	use := persons.Command("person", dataset.NoPersons)
	keep := persons.Command("person", persons.Column)
	return nil, problem(http.StatusConflict, fmt.Sprintf(text, known, len(asked.IDs), persons.Column, use, keep))
}
