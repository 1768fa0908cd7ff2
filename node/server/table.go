package server

import (
	"strings"

	"github.com/gin-gonic/gin"

	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/scoredtable"
	"caucus/node/note"
)

// consensusTable predicts each row of a CSV file.
func (s *Server) consensusTable(c *gin.Context) (any, error) {
	table, notes, err := decodeTable(c)
	if err != nil {
		return nil, err
	}
	if err := s.checkLinks(c, table.Pictures); err != nil {
		return nil, err
	}
	if err := s.shrinkImages(c, table.Pictures); err != nil {
		return nil, err
	}
	if !s.HasPassword(c.Request) {
		lines := max(strings.Count(table.CSV, "\n"), strings.Count(table.CSV, "\r"))
		rows := max(len(table.Raw), lines-1) // one line is the header
		if rows > maxPublicRows {
			return nil, tooManyRows(rows, maxPublicRows)
		}
		if err := s.reserveRows(c, rows, rowBytes(s.Team.CurrentView(), 0)); err != nil {
			return nil, err
		}
	}
	scored, err := s.predictTable(c, table)
	if err != nil {
		return nil, err
	}
	scored.AddNotes(note.Warnings(append(notes, ignoredParameters(c.Request.URL.Query())...)...)...)
	return scored, nil
}

// PredictChunk is POST /consensus/table for a chunk of the file that c has uploaded. A guest waits until there is memory.
func (s *Server) PredictChunk(c *gin.Context, chunk api.Table) (api.ScoredTable, error) {
	if !s.HasPassword(c.Request) {
		rows := strings.Count(chunk.CSV, "\n")
		size := min(int64(rows)*int64(rowBytes(s.Team.CurrentView(), 0)), maxPublicTableBytes)
		if err := s.tableBytes.Acquire(c.Request.Context(), size); err != nil {
			return api.ScoredTable{}, err
		}
		defer s.tableBytes.Release(size)
	}
	chunk.InProcess = true
	chunk.Preview = true
	scored, err := s.predictTable(c, chunk)
	if err != nil {
		return api.ScoredTable{}, err
	}
	return *scored, nil
}

func (s *Server) predictTable(c *gin.Context, table api.Table) (*api.ScoredTable, error) {
	maxBytes := maxTableReply
	if !s.HasPassword(c.Request) {
		maxBytes = maxPublicTableReply
	}
	o, err := s.ParseOptions(c, &table.Options, c.Request.URL.Query())
	if err != nil {
		return nil, err
	}
	o.Explain = false // the reply has no place for it
	v := s.AwaitWeights(c, &o)
	scored, err := scoredtable.Predict(c.Request.Context(), v, table, o, maxBytes, func(r *consensus.Round) error {
		_, err := s.finishRound(c, r, table.Quorum)
		return err
	})
	if err == nil && table.InProcess {
		scored.Revision = s.revision(v)
	}
	return scored, err
}

// decodeTable reads the body of POST /consensus/table, as JSON or in the columnar format.
func decodeTable(c *gin.Context) (table api.Table, notes []string, err error) {
	if !isColumnar(c) {
		notes, err = DecodeRequest(c, &table)
		return table, notes, err
	}
	var meta api.TableMeta
	rows, err := decodeColumnar(c, &meta)
	if err != nil {
		return table, nil, err
	}
	table = meta.Table
	table.Header = meta.Names
	table.Raw = rows
	return table, nil, nil
}
