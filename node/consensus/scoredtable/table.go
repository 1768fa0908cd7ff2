// Package scoredtable predicts the rows of a file, and writes them back with the predictions as new columns.
package scoredtable

import (
	"context"
	"encoding/csv"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/reply"
	"caucus/node/consensus/wording"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/team"
)

// Predict asks all members about each row of a table, and adds the predictions as columns. It runs one round per chunk
// of rows, and passes that round to the callback. It fails once the output exceeds about maxBytes.
func Predict(
	ctx context.Context, view *team.View, q api.Table, o consensus.Options, maxBytes int, each func(*consensus.Round) error,
) (*api.ScoredTable, error) {
	table, err := input.OpenTable(view.Schema.Card.Card, q)
	if err != nil {
		return nil, err
	}
	hasHashes := o.IsOwner || q.InProcess // a guest gets none, and must not test guesses
	if hasHashes {
		o.LeftOut = leftOut(view, q)
	}
	var spelling ml.Spelling
	if q.OwnSpelling {
		spelling = view.Schema.Spelling
	}
	classes := spelling.Apply(view.Labels)
	out, err := newColumns(view, q, classes)
	if err != nil {
		return nil, err
	}
	if q.Preview {
		out.Preview = &api.TablePreview{Columns: table.Header(), Unvoted: make([]int, len(out.Members))}
	}
	var text strings.Builder
	w := answerWriter{Writer: csv.NewWriter(&text), ScoredTable: out, decimalComma: table.DecimalComma(), exact: q.Exact}
	w.Comma = table.Separator()
	w.isBrief = q.Raw != nil
	w.classes = classes
	w.writeHeader(view, table.Header())
	if q.InProcess {
		out.Confidence = [][]string{confidenceHeader(out.Number)}
	}
	out.Header = text.String()
	text.Reset()
	text.Grow(len(q.CSV) * 3 / 2)
	var notes note.List
	for part, err := range table.All() {
		if err != nil {
			return nil, err
		}
		if err := wording.CheckTable(view, part.Rows, o); err != nil {
			return nil, err
		}
		r := consensus.Ask(ctx, view, part.Rows, o)
		out.Ensemble = ensembleOf(r, hasHashes)
		if err := each(r); err != nil {
			return nil, err
		}
		results := r.CountAll()
		for row, t := range results {
			w.write(r, row, t, part.Cells[row])
			if text.Len() > maxBytes {
				return nil, fmt.Errorf("the response is larger than %d MB: send fewer rows per request", maxBytes>>20)
			}
		}
		out.Votes, out.Missing = reply.BatchVotes(r, out.Votes, results), r.Offline()
		if len(notes) < wording.MaxNotes {
			notes = notes.Merge(wording.Notes(r, results[0])...)
		}
	}
	w.Flush()
	out.Rows = text.String()
	out.Noted = api.NewNoted(append(note.Warnings(table.Notes...), notes...))
	return out, nil
}

// spareColumns is by how many the members or labels listed in a request may exceed the team's. A large file is sent in
// several requests that all list the same output columns, so they may name members that have left since the first one.
const spareColumns = 250

// newColumns returns an empty result that lists the members and the labels that get an output column.
func newColumns(view *team.View, q api.Table, classes []string) (*api.ScoredTable, error) {
	if len(q.Members) > len(view.Voters)+spareColumns || len(q.Labels) > len(view.Labels)+spareColumns {
		return nil, fmt.Errorf("%d members and %d classes are more than this team has: leave them out", len(q.Members), len(q.Labels))
	}
	out := &api.ScoredTable{Members: q.Members, Labels: q.Labels, Number: len(view.Labels) == 0, Doubts: []api.Doubt{}}
	if q.Sure {
		out.Sure = map[bool]string{false: api.SureColumn, true: api.OffColumn}[out.Number]
	}
	if out.Members == nil {
		for _, v := range view.Voters {
			out.Members = append(out.Members, v.Name)
		}
		slices.Sort(out.Members)
	}
	if q.Probabilities && out.Labels == nil {
		out.Labels = classes
	}
	return out, nil
}

// answerWriter writes the rows of a file with their predictions as new columns.
type answerWriter struct {
	*csv.Writer
	*api.ScoredTable          // lists the members and labels that get a column
	decimalComma     bool     // write 3,14 as the input file does, so that spreadsheets can read it
	exact            bool     // don't round probabilities and agreement
	isBrief          bool     // leave out the input's columns, and the reasons for doubts
	classes          []string // View.Labels, as the output spells them
	voters, labels   []int    // for each of Members and Labels, its index in View.Voters or View.Labels; -1 if absent
	written          int      // number of rows written
	line             []string // buffer, reused for each row
}

func (w *answerWriter) writeHeader(view *team.View, names []string) {
	line := slices.Clone(names)
	for _, label := range w.Labels {
		line, w.labels = append(line, "probability_"+label), append(w.labels, slices.Index(w.classes, label))
	}
	if w.Sure != "" {
		line = append(line, w.Sure)
	}
	line = append(line, "prediction", "agreement")
	for _, name := range w.Members {
		column := table.EscapeFormula(name)
		if slices.Contains(line[len(names):], column) {
			column += api.MemberSuffix
		}
		line = append(line, column)
		w.voters = append(w.voters, slices.IndexFunc(view.Voters, func(m *team.Member) bool { return m.Name == name }))
	}
	if w.isBrief {
		line = line[len(names):]
	}
	w.Write(line)
	w.Flush()
}

// write writes a row followed by the probabilities, the prediction, the weighted agreement and each member's prediction.
func (w *answerWriter) write(r *consensus.Round, row int, t consensus.Result, raw ml.Row) {
	cells := w.line[:0]
	if !w.isBrief {
		cells = table.AppendFormatted(cells, raw)
	}
	digits := 6
	if t.IsExact {
		digits = -1
	}
	for _, label := range w.labels {
		cell := ""
		if t.Counted > 0 && label >= 0 {
			cell = w.number(t.Shares[label], digits)
		}
		cells = append(cells, cell)
	}
	if w.Sure != "" {
		cells = append(cells, w.confidenceCell(t))
	}
	if t.Counted > 0 {
		cells = append(cells, w.answer(t.Label, t.Number), w.number(t.Agreement, 3))
	} else {
		cells = append(cells, "", "")
	}
	for _, i := range w.voters {
		cell := ""
		if i >= 0 && r.Voters[i].Voted(row) {
			b := r.Voters[i].Ballots[row]
			cell = w.answer(b.Label, b.Predicted())
		}
		cells = append(cells, cell)
	}
	w.line = cells
	w.Write(cells)
	why := ""
	if !t.IsClear() {
		if !w.isBrief || w.Preview != nil {
			why = wording.Doubt(r, t)
		}
		w.Doubts = append(w.Doubts, api.Doubt{Row: w.written, Sure: t.Confidence(), Why: why})
	}
	if w.Preview != nil {
		w.addToPreview(r, row, t, raw, why)
	}
	if w.Confidence != nil {
		w.Confidence = append(w.Confidence, w.confidenceCells(r, t, why))
	}
	w.written++
	if t.DiffersForAnyone() {
		w.Differ++
	}
}

// confidenceCell formats the winning label's share or, in regression, the margin of error.
func (w *answerWriter) confidenceCell(t consensus.Result) string {
	switch {
	case t.Counted == 0, w.Number && t.Margin == 0, t.Gaps != nil:
		return ""
	case w.Number:
		return w.localize(ml.Round(t.Margin, t.Margin))
	}
	return w.number(t.Confidence(), 3)
}

// answer formats a label, or a number with all its digits and the file's decimal separator.
func (w *answerWriter) answer(label int, number float64) string {
	if len(w.classes) > 0 {
		return table.EscapeFormula(w.classes[label])
	}
	return w.localize(strconv.FormatFloat(number, 'f', -1, 64))
}

func (w *answerWriter) number(x float64, digits int) string {
	if w.exact {
		digits = -1
	}
	return w.localize(strconv.FormatFloat(x, 'g', digits, 64))
}

func (w *answerWriter) localize(s string) string {
	if w.decimalComma {
		s = strings.Replace(s, ".", ",", 1)
	}
	return s
}
