package upstream

import (
	"context"

	"caucus/ml"
	"caucus/node/model/upstream/formats"
)

// A candidate is a request format to try on a server, with what is known about the server's inputs.
type candidate struct {
	formats.Candidate
	width     int // number of values in a row; set when the format is tested
	numbering numbering
	warning   string // warning for the user if the server gets too many training pictures wrong; see tryImages
	verification
}

// spellings returns the lists of names under which the server may expect the columns.
func (s *Server) spellings() [][]string {
	columns := s.Card().Columns
	inFile := ml.Names(columns)
	for j, c := range columns {
		if k := s.tableIndex(c); k >= 0 {
			inFile[j] = s.table.NameInFile(k)
		}
	}
	return formats.Spellings(columns, inFile)
}

func (s *Server) metadata(ctx context.Context) formats.Metadata {
	return formats.Metadata{Server: s.base, Replies: &testRunOf(ctx).Recorder}
}
