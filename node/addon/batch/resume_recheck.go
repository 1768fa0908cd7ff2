package batch

import (
	"context"
	"encoding/csv"
	"fmt"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats/scalar"

	"caucus/ml"
	"caucus/ml/table"
)

// savedRows are the first rows of a resumed output. Predicting them again shows the changes that its record does
// not, or all changes if it has none. They fill a chunk as in the first run, since some formats are detected for each request.
type savedRows struct {
	inputs, outputs [][]string
	bytes           int
}

// keepForRecheck adds a row to j.saved, unless that is full or the rows are images.
func (j *job) keepForRecheck(input, output []string) {
	if len(j.saved.inputs) >= chunkRows || j.saved.bytes >= chunkBytes || j.card.IsImageModel() {
		return
	}
	if j.isCompact() {
		input = table.AppendFormatted(nil, j.skipped)
	}
	if size := len(strings.Join(input, "")); size > 0 {
		j.saved.inputs = append(j.saved.inputs, slices.Clone(input))
		j.saved.outputs = append(j.saved.outputs, output)
		j.saved.bytes += size + len(input)
	}
}

// recheckSaved predicts j.saved again, once, and refuses to go on if more results differ than the user's edits explain.
func (j *job) recheckSaved(ctx context.Context) error {
	saved := j.saved
	j.saved = savedRows{}
	if saved.inputs == nil || j.card.External { // an external model may charge for each row
		return nil
	}
	var text strings.Builder
	w := csv.NewWriter(&text)
	w.Comma = j.in.Separator()
	w.Write(j.in.Header())
	w.WriteAll(saved.inputs)
	request := j.newRequest()
	request.CSV = text.String()
	result := j.await(ctx, j.send(ctx, request, nil))
	header, rows, err := j.readReply(result)
	if result.err != nil || err != nil || len(rows) != len(saved.outputs) {
		return nil // the next request reports a failure that lasts
	}
	if err := j.checkRecord(result.Ensemble); err != nil {
		return err
	}
	if j.summary.members == nil {
		if err := j.setColumns(result.ScoredTable, header); err != nil {
			return err
		}
	}
	changed := 0
	for i, row := range rows {
		if !j.predictsAsSaved(row, saved.outputs[i]) {
			changed++
		}
	}
	if changed <= j.maxEdits(len(rows)) {
		return nil
	}
	const refusal = "%w %s: of its first %s, %s would now be predicted differently. " +
		"Use the flags and models of the last run, or save under another name to predict all rows alike"
	return fmt.Errorf(refusal, errOtherRun, j.csvPath(), ml.CountRows(len(rows)), thousands(changed))
}

// maxEdits returns how many of some saved rows may differ from their new predictions, because the user has edited them.
func (j *job) maxEdits(rows int) int {
	switch {
	case j.earlier != nil: // only a model with an equal card can have changed, and that changes nearly every number
		return max(10, rows/2)
	case j.sample != nil: // in a submission, an edit looks like another prediction
		return max(2, rows/10)
	}
	return rows / 50
}

// predictsAsSaved reports whether a row of a reply has the results of a row of the output. If only the prediction differs,
// the user has corrected it: a run that predicts another class also has other votes, or another agreement.
func (j *job) predictsAsSaved(replied, saved []string) bool {
	if j.sample != nil {
		for i, source := range j.sample.plan.source {
			if source >= j.sample.plan.inputs && !isSameResult(j.sample.cell(i, replied), saved[i]) {
				return false
			}
		}
		return true
	}
	if len(replied) != len(j.header) { // the team has another task now
		return false
	}
	now := replied[len(j.in.Header()):]
	old := saved[len(j.copiedHeader()):]
	prediction := j.predictionColumn() - len(j.in.Header())
	areSame := func(from, to int) bool { return slices.EqualFunc(now[from:to], old[from:to], isSameResult) }
	return areSame(0, prediction) && (areSame(prediction, prediction+1) || areSame(prediction+1, len(now)))
}

// isSameResult ignores what a spreadsheet changes when it saves a file: the case of True, and the last digits.
func isSameResult(a, b string) bool {
	const tolerance = 1e-6
	if strings.EqualFold(a, b) || table.IsMissingNumber(a) && table.IsMissingNumber(b) {
		return true
	}
	x, errX := parseNumber(a)
	y, errY := parseNumber(b)
	return errX == nil && errY == nil && scalar.EqualWithinAbsOrRel(x, y, tolerance, tolerance)
}
