package batch

import (
	"context"
	"encoding/csv"
	"fmt"
	"strings"

	"gonum.org/v1/gonum/floats/scalar"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// savedRows are the first rows of a resumed output. Predicting them again shows the changes that its record does not,
// or all changes if it has none. They fill a chunk as in the first run, since some formats are detected for each
// request.
type savedRows struct {
	inputs, outputs [][]string
	bytes           int
}

// add keeps a row, unless s is full or the input row is empty.
func (s *savedRows) add(row savedRow) {
	if len(s.inputs) >= chunkRows || s.bytes >= chunkBytes {
		return
	}
	input := row.inputCells()
	if size := len(strings.Join(input, "")); size > 0 {
		s.inputs = append(s.inputs, input)
		s.outputs = append(s.outputs, row.output)
		s.bytes += size + len(input)
	}
}

// recheck has j predict the rows again, and refuses to go on if more results differ than the user's edits explain.
func (s *savedRows) recheck(ctx context.Context, j *job, out *fileWriter) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	request := j.newRequest()
	request.CSV = s.asInput(j.in.rows)
	again, err := j.await(j.send(ctx, request, nil))
	if err != nil || len(again.rows) != len(s.outputs) {
		return nil // the next request reports a failure that lasts
	}
	if err := out.recorder.check(again.Ensemble); err != nil {
		return err
	}
	if err := j.setColumns(again); err != nil {
		return err
	}
	changed := 0
	for i, row := range again.rows {
		if !out.layout.predictsAsSaved(row, s.outputs[i]) {
			changed++
		}
	}
	if changed <= s.maxEdits(out) {
		return nil
	}
	const refusal = "%w %s: of its first %s, %s would now be predicted differently. " +
		"Use the flags and models of the last run, or save under another name to predict all rows alike"
	return fmt.Errorf(refusal, errOtherRun, out.csvPath(), ml.CountRows(len(s.outputs)), thousands(changed))
}

// asInput returns the input rows as CSV, with the header and the separator of their table.
func (s *savedRows) asInput(in *tablefile.Reader) string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = in.Separator()
	w.Write(in.Header())
	w.WriteAll(s.inputs)
	return text.String()
}

// maxEdits returns how many of the rows may differ from their new predictions, because the user has edited them.
func (s *savedRows) maxEdits(out *fileWriter) int {
	rows := len(s.outputs)
	switch {
	case out.recorder.earlier != nil: // only a model with an equal card can have changed, and then nearly all numbers do
		return max(10, rows/2)
	case !out.layout.hasVotes(): // an edit looks like another prediction
		return max(2, rows/10)
	}
	return rows / 50
}

// isSameResult ignores what a spreadsheet changes when it saves a file: the case of True, and the last digits.
func isSameResult(a, b string) bool {
	const tolerance = 1e-6
	if strings.EqualFold(a, b) || table.IsMissingNumber(a) && table.IsMissingNumber(b) {
		return true
	}
	x, errX := table.ParseDecimal(a)
	y, errY := table.ParseDecimal(b)
	return errX == nil && errY == nil && scalar.EqualWithinAbsOrRel(x, y, tolerance, tolerance)
}
