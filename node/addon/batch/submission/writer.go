package submission

import (
	"cmp"
	"encoding/csv"
	"io"
	"strconv"
	"strings"

	"caucus/node/note"
)

// A Writer writes the rows of a node's replies as a submission. Call Plan before Write, and Check after the last row.
// To continue an earlier output, first call Resume, and AddSaved for each of its rows.
type Writer struct {
	sample             *Sample
	show               note.Sink
	wantsProbabilities bool

	savedAnswer int // index of the prediction in a resumed output, or -1
	plan        plan
	written     outputStats
}

// NewWriter returns a writer that tells show how it fills the sample, and what a competition might reject.
// wantsProbabilities asks for a probability where the sample leaves the choice open.
func NewWriter(s *Sample, wantsProbabilities bool, show note.Sink) *Writer {
	return &Writer{sample: s, show: show, wantsProbabilities: wantsProbabilities}
}

// assignRoles tells the sample the labels, and returns the roles of its columns for an input with this header.
func (w *Writer) assignRoles(header, labels []string) columnRoles {
	w.sample.labels = labels
	roles := w.sample.roles(header)
	w.written.idColumns = w.sample.idColumns(roles)
	return roles
}

// Resume prepares for the rows of an earlier output. header has the input's column names. It returns, for each column
// of the submission, the index of the input column that it copies, or -1.
func (w *Writer) Resume(header, labels []string) (copied []int) {
	roles := w.assignRoles(header, labels)
	w.savedAnswer = roles.answer
	return roles.copied
}

// AddSaved records a row of the earlier output. It returns its prediction, or "" if it has only probabilities.
func (w *Writer) AddSaved(row []string) (prediction string) {
	w.written.addID(row)
	if w.savedAnswer < 0 {
		return ""
	}
	return row[w.savedAnswer]
}

// Sources returns, for each column of the submission, the index of the reply column that fills it, or RowNumber.
func (w *Writer) Sources() []int { return w.plan.source }

// Spell returns a label as the submission spells it, or "" if the submission has only probabilities.
func (w *Writer) Spell(label string) string { return w.plan.spelling[label] }

// Write writes rows of the node's reply in the sample submission's format.
func (w *Writer) Write(to io.Writer, rows [][]string, withHeader bool) error {
	out := csv.NewWriter(to)
	out.Comma = w.sample.separator
	if withHeader {
		out.Write(w.sample.names)
	}
	for _, replied := range rows {
		row := make([]string, len(w.sample.names))
		for i := range row {
			row[i] = w.Cell(i, replied)
		}
		w.written.add(row, replied[w.plan.prediction])
		if len(row) == 1 && row[0] == "" { // CSV readers skip empty lines, which would shift the later rows
			row[0] = "NA"
		}
		out.Write(row)
	}
	out.Flush()
	return out.Error()
}

// Cell returns the value of one output column, given a row of the node's reply.
func (w *Writer) Cell(column int, replied []string) string {
	p := &w.plan
	switch k := p.source[column]; {
	case k == RowNumber:
		first, _ := strconv.Atoi(w.sample.values[column][0])
		return strconv.Itoa(first + w.written.rows)
	case k == 0 && p.imageName != nil:
		return p.imageName(replied[k])
	case k < p.inputs:
		return replied[k]
	case k == p.prediction && p.spelling != nil:
		return cmp.Or(p.spelling[replied[k]], replied[k])
	case p.hasCommas:
		return strings.Replace(replied[k], ".", ",", 1)
	default: // a number or probability: the node may have used the input's decimal comma, but the sample has points
		return strings.Replace(replied[k], ",", ".", 1)
	}
}
