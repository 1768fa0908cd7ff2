// Package student shows a member the handed-out table that it trains on.
//
// It reads only the table that this node was given, so it can never show a hidden row, not even on the teacher's node.
package student

import (
	"bytes"
	"fmt"
	"net/http"
	"slices"

	"github.com/gin-gonic/gin"

	"caucus/ml/dataset"
	"caucus/ml/tablefile"
	"caucus/node/addon/hiddentest/split"
	"caucus/node/api"
	"caucus/node/server"
)

// Config describes the node's table. If Taken is nil, the node is no student's, and the rest is ignored.
type Config struct {
	Taken *split.HandOut
	Table *dataset.Dataset // Taken, as the model has read it
}

// Start registers the routes.
func Start(s *server.Server, c Config) {
	if c.Table == nil {
		c.Taken = nil
	}
	s.Route("GET /table", server.LocalOwner, c.firstRows).Doc(server.TagFiles, nil, api.TakenTable{},
		"The first rows of the table that was handed out to this node.")
	s.Route("GET /table.csv", server.LocalOwner, c.file).Doc(server.TagFiles, nil, server.File{"text/csv"},
		"Download that table as CSV, with spreadsheet formulas escaped.")
}

func noTable() error {
	return api.NewProblem(http.StatusNotFound, "this node is not trained on a handed-out table. Join a team that has one")
}

func (c Config) firstRows(request *gin.Context) (any, error) {
	const maxRows, maxCells, maxLetters = 100, 5000, 200
	if c.Taken == nil {
		return nil, noTable()
	}
	rows, err := tablefile.Open(bytes.NewReader(c.Taken.CSV), tablefile.Layout{})
	if err != nil {
		return nil, err
	}
	t := api.TakenTable{Columns: rows.Names(), Label: c.Table.AnswerName, Rows: [][]string{}, Count: c.Table.Len()}
	t.Usable = slices.Concat(c.Table.FeatureNames(), c.Table.Ignored)
	for len(t.Rows) < maxRows && len(t.Rows)*len(t.Columns) < maxCells {
		cells, err := rows.Next()
		if err != nil { // the end: training has read the same rows without an error
			break
		}
		row := make([]string, len(cells))
		for j, cell := range cells {
			row[j] = fmt.Sprintf("%.*s", maxLetters, cell)
		}
		t.Rows = append(t.Rows, row)
	}
	request.Header("Cache-Control", "no-store")
	return t, nil
}

func (c Config) file(request *gin.Context) (any, error) {
	if c.Taken == nil {
		return nil, noTable()
	}
	file, _, err := c.Taken.ForSpreadsheet()
	if err != nil {
		return nil, err
	}
	request.Header("Cache-Control", "no-store")
	request.Header("Content-Disposition", "attachment; filename=table.csv")
	request.Data(http.StatusOK, "text/csv; charset=utf-8", file)
	return nil, nil
}
