package batch

import (
	"context"
	"encoding/csv"
	"slices"
	"strings"

	"gonum.org/v1/gonum/floats/scalar"

	"caucus/ml"
	"caucus/ml/table"
)

// savedRows are the first rows of a resumed output. The output records neither the models nor the flags, so only predicting
// these again shows a change. They fill a chunk as in the first run, since some formats are detected for each request.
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

// recheckSaved predicts j.saved again, once, and gives a note if the results differ. It cannot refuse to go on, because
// the differences may be the user's edits.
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
	if changed > 0 {
		const note = "Note: of the first %s in %s, %s would now be predicted differently. Unless you edited them, " +
			"the models, the voters or flags such as --threshold and --weights have changed. " +
			"To predict all rows alike, save under another name."
		j.Say(note, ml.CountRows(len(rows)), j.csvPath(), thousands(changed))
	}
	return nil
}

// predictsAsSaved reports whether a row of a reply has the prediction and the probabilities of a row of the output.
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
	results := replied[len(j.in.Header()) : j.predictionColumn()+1]
	return slices.EqualFunc(results, saved[len(j.copiedHeader()):][:len(results)], isSameResult)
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
