package server

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/api/columnar"
	"caucus/node/input"
	"caucus/node/team"
)

// The Python package sends a table in the columnar format if the node's card offers that, and gets a batch back in it.

// columnarMeta accompanies the table of a request.
type columnarMeta struct {
	api.Options
	Names []string `json:"names"` // of the columns; without names, they are in the order of the node's features
}

func isColumnar(c *gin.Context) bool { return c.ContentType() == columnar.ContentType }

// decodeColumnar reads a body in the columnar format.
func decodeColumnar(c *gin.Context, meta any) ([]ml.Row, error) {
	body, err := readBody(c)
	if err != nil {
		return nil, err
	}
	header, _, _ := bytes.Cut(body, []byte("\n"))
	if err := checkJSONSize(header); err != nil {
		return nil, err
	}
	return columnar.Decode(body, meta)
}

// columnarRows is questionRows for a request in the columnar format.
func (s *Server) columnarRows(c *gin.Context, v *team.View) (q api.Question, asked input.Rows, err error) {
	var meta columnarMeta
	rows, err := decodeColumnar(c, &meta)
	if err != nil {
		return q, asked, err
	}
	q.Options = meta.Options
	if err := s.MergeOptions(&q.Options, c.Request.URL.Query()); err != nil {
		return q, asked, err
	}
	switch {
	case v.Schema.IsImageModel() || q.Why:
		return q, asked, errors.New("the columnar format is not for images or why: send JSON")
	case meta.Names == nil:
		features := make([]api.Features, len(rows))
		for i, row := range rows {
			features[i].List = row
		}
		asked, err = s.Rows(c, v, features)
		asked.MarkAsList(features)
		return q, asked, err
	case len(meta.Names) != len(rows[0]):
		return q, asked, fmt.Errorf("the table has %d columns, but %d names", len(rows[0]), len(meta.Names))
	}
	if err := s.admitTable(c, v, len(rows), slices.Values(meta.Names)); err != nil {
		return q, asked, err
	}
	asked, err = input.ReadColumns(v.Schema.Card.Card, v.Schema.Names, meta.Names, rows)
	return q, asked, err
}

// sendColumnar replies with a column of predictions, and one with the probabilities of each class. The meta is the
// batch without anything else that it says about single rows.
func sendColumnar(c *gin.Context, batch api.Batch) error {
	rows := len(batch.Results)
	columns := make([]columnar.Column, 1+len(batch.Classes))
	for j := range columns {
		columns[j].Numbers = make([]float64, rows)
	}
	for i, result := range batch.Results {
		columns[0].Numbers[i] = math.NaN()
		if result.Prediction != nil {
			columns[0].Numbers[i] = *result.Prediction
		}
		for class, share := range result.Shares {
			columns[1+class].Numbers[i] = share
		}
	}
	batch.Results = nil
	for i := range batch.Votes {
		batch.Votes[i].Labels = nil
		batch.Votes[i].Predictions = nil
	}
	message, err := columnar.Encode(rows, columns, batch)
	if err != nil {
		return internalError(err)
	}
	c.Data(http.StatusOK, columnar.ContentType, message)
	return nil
}
