package scoredtable

import (
	"slices"
	"sort"
	"strconv"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
)

// addToPreview counts a row, and keeps it if it is among the first or the least confident ones.
func (w *answerWriter) addToPreview(r *consensus.Round, row int, t consensus.Result, raw ml.Row, why string) {
	p := w.Preview
	shown := api.PreviewRow{Row: p.Rows, Sure: t.Confidence(), Why: why}
	p.Rows++
	for column, i := range w.voters {
		if i < 0 || !r.Voters[i].Voted(row) {
			p.Unvoted[column]++
		}
	}

	rank := sort.Search(len(p.LeastConfident), func(i int) bool { return p.LeastConfident[i].Sure > shown.Sure })
	isLeastConfident := shown.Why != "" && rank < api.PreviewRows
	isFirst := len(p.First) < api.PreviewRows
	if !isFirst && !isLeastConfident {
		return
	}
	shown.Cells = table.AppendFormatted(nil, raw)
	if t.Counted > 0 {
		shown.Label = wording.Label(w.classes, t.Label, t.Number, t.Margin)
		shown.Interval = r.Interval(t)
	}
	if isFirst {
		p.First = append(p.First, shown)
	}
	if isLeastConfident {
		ranked := slices.Insert(p.LeastConfident, rank, shown)
		p.LeastConfident = ranked[:min(len(ranked), api.PreviewRows)]
	}
}

// confidenceHeader names the columns of confidenceCells.
func confidenceHeader(isNumber bool) []string {
	if isNumber {
		return []string{"interval_low", "interval_high", "check"}
	}
	return []string{"probability", "check"}
}

// confidenceCells returns what a preview shows of a row: its probability or interval, and any reason to check it.
func (w *answerWriter) confidenceCells(r *consensus.Round, t consensus.Result, why string) []string {
	check := table.EscapeFormula(why)
	switch {
	case t.Counted == 0:
		return append(make([]string, len(w.Confidence[0])-1), check)
	case !w.Number:
		return []string{w.number(t.Confidence(), 3), check}
	}
	cells := []string{"", "", check}
	for i, end := range r.Interval(t) {
		cells[i] = w.localize(strconv.FormatFloat(end, 'f', -1, 64))
	}
	return cells
}
