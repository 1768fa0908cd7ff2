package api

import (
	"context"
	"net/http"
)

// PersonIDs is the body of POST /persons/check.
type PersonIDs struct {
	IDs []string `json:"ids" description:"distinct cells of the column that person_column in GET /card names"`
}

// KnownPersons is the reply of POST /persons/check.
type KnownPersons struct {
	Known int `json:"known" description:"how many of the ids occur in the training table; at most half"`
}

// CheckPersons returns an error if most ids are those of persons that the node has recognised in its table.
func (c *Client) CheckPersons(ctx context.Context, ids []string) error {
	_, err := call[KnownPersons](ctx, c, http.MethodPost, "/persons/check", PersonIDs{ids})
	return err
}
