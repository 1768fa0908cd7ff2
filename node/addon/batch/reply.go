package batch

import (
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

// A reply is the predictions for a chunk.
type reply struct {
	api.ScoredTable
	first   int      // index of the chunk's first row in the input
	raw     []ml.Row // the chunk's rows, if the input is Parquet
	isBrief bool     // the node has not repeated them

	header []string   // the input's columns, and then those that the node has added
	rows   [][]string // without the input's cells if isBrief
}

// parse sets r.header and r.rows.
func (r *reply) parse(inputHeader []string) error {
	lines, err := r.lines()
	if err != nil {
		return err
	}
	if r.raw != nil && len(lines) != 1+len(r.raw) {
		return fmt.Errorf("the node has replied to %d rows with %d lines", len(r.raw), len(lines))
	}
	r.header = lines[0]
	r.rows = lines[1:]
	if r.isBrief {
		r.header = slices.Concat(inputHeader, r.header)
	}
	return nil
}

// lines parses the reply's header and rows.
func (r *reply) lines() ([][]string, error) {
	text := strings.NewReader(r.Header + r.Rows)
	if r.isBrief {
		return csv.NewReader(text).ReadAll()
	}
	answered, err := tablefile.Open(text, tablefile.Layout{Clean: true})
	if err != nil {
		return nil, err
	}
	lines := [][]string{answered.Header()}
	for cells, err := range answered.All() {
		if err != nil {
			return nil, err
		}
		lines = append(lines, slices.Clone(cells))
	}
	return lines, nil
}

// fullRow returns a row with a cell for each column of r.header.
func (r *reply) fullRow(i int) []string {
	if !r.isBrief {
		return r.rows[i]
	}
	cells := table.AppendFormatted(make([]string, 0, len(r.header)), r.raw[i])
	return append(cells, r.rows[i]...)
}
