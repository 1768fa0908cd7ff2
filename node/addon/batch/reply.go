package batch

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

// A reply is the node's response to a chunk.
type reply struct {
	api.ScoredTable
	raw     []ml.Row // the chunk's rows, if the input is Parquet
	isBrief bool     // the node has not repeated them
	err     error
}

// lines parses the reply's header and rows.
func (r reply) lines() ([][]string, error) {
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

// readReply returns the header and the rows of a reply, with the input's columns first. The rows may lack these if no
// output needs them as text.
func (j *job) readReply(r reply) (header []string, rows [][]string, err error) {
	lines, err := r.lines()
	switch {
	case err != nil:
		return nil, nil, err
	case r.raw != nil && len(lines) != 1+len(r.raw):
		return nil, nil, fmt.Errorf("the node has replied to %d rows with %d lines", len(r.raw), len(lines))
	case !r.isBrief:
		return lines[0], lines[1:], nil
	}
	header = slices.Concat(j.in.Header(), lines[0])
	rows = lines[1:]
	if j.Check || !j.isCompact() {
		for i, raw := range r.raw {
			rows[i] = append(table.AppendFormatted(make([]string, 0, len(header)), raw), rows[i]...)
		}
	}
	return header, rows, nil
}

// writeReply appends the predictions for one chunk to the output, and updates the journal and the summary.
func (j *job) writeReply(result reply) (err error) {
	if result.err != nil {
		return result.err
	}
	header, rows, err := j.readReply(result)
	if err != nil {
		return err
	}
	if j.summary.members == nil {
		if err := j.setColumns(result.ScoredTable, header); err != nil {
			return err
		}
	}
	j.rememberModels(result.Ensemble)
	text, err := j.formatReply(result, rows)
	if err == nil && j.out == nil {
		err = j.beginOutput(result.Ensemble, text)
	}
	if err != nil {
		return err
	}
	if j.journal != nil { // log the uncertain rows before writing the output, so that --resume misses none after a crash
		if err := j.journal.add(j.summary.rows, result.Doubts); err != nil {
			return err
		}
	}
	_, err = io.WriteString(j.Escaped(j.out), text)
	if err == nil { // count only rows that were written
		j.summary.addReply(result.ScoredTable, rows)
	}
	return err
}

// rememberModels adds the members that could not vote on earlier chunks to j.models.
func (j *job) rememberModels(e *api.Ensemble) {
	if e != nil && e.Models != nil {
		models := maps.Clone(e.Models)
		maps.Copy(models, j.models)
		j.models = models
	}
}

// beginOutput opens the output for the first rows that this run has predicted.
func (j *job) beginOutput(e *api.Ensemble, rows string) error {
	if err := j.checkRecord(e); err != nil {
		return err
	}
	if err := j.openOutput(rows); err != nil {
		return err
	}
	j.saveRecord(e)
	return nil
}

// formatReply returns the output for a reply with these rows. It starts with the header if the output is new.
func (j *job) formatReply(result reply, rows [][]string) (string, error) {
	needsHeader := j.out == nil && j.resumeAt.end == 0
	switch {
	case j.sample != nil:
		var text strings.Builder
		err := j.sample.write(&text, rows, needsHeader)
		return text.String(), err
	case result.isBrief || j.isCompact():
		return j.formatRows(result.raw, rows, needsHeader), nil
	case needsHeader:
		return result.Header + result.Rows, nil
	}
	return result.Rows, nil
}

// formatRows returns the CSV output for rows of a Parquet input.
func (j *job) formatRows(raw []ml.Row, rows [][]string, needsHeader bool) string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	added := j.header[len(j.in.Header()):]
	if needsHeader {
		w.Write(slices.Concat(j.copiedHeader(), added))
	}
	compact := make([]string, 1+len(added))
	for i, cells := range rows {
		if j.isCompact() {
			compact[0] = checksum(raw[i])
			copy(compact[1:], cells[max(0, len(cells)-len(added)):])
			cells = compact
		}
		w.Write(cells)
	}
	w.Flush()
	return text.String()
}

// setColumns takes the output's columns from the first reply, and checks that the task suits the requested options.
func (j *job) setColumns(result api.ScoredTable, header []string) error {
	j.summary.members, j.labels, j.header = result.Members, result.Labels, header
	switch {
	case result.Number && j.Probabilities && j.sample == nil:
		return errors.New("regression has no class probabilities: leave out --probabilities")
	case j.sample != nil:
		return j.sample.makePlan(header[:len(j.in.Header())], j.labels)
	}
	return nil
}
