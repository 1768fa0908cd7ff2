package scoredtable

import (
	"slices"
	"sort"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/node/api"
	"caucus/node/consensus"
	"caucus/node/consensus/wording"
)

// previewRows is the maximum length of each list in a preview.
const previewRows = 10

// addToPreview counts a row, and keeps it if it is among the first or the least confident ones.
func (w *answerWriter) addToPreview(r *consensus.Round, row int, t consensus.Result, raw ml.Row) {
	p := w.Preview
	shown := api.PreviewRow{Row: p.Rows, Sure: t.Confidence(), Why: wording.Doubt(r, t)}
	p.Rows++
	for column, i := range w.voters {
		if i < 0 || !r.Voters[i].Voted(row) {
			p.Unvoted[column]++
		}
	}

	rank := sort.Search(len(p.LeastConfident), func(i int) bool { return p.LeastConfident[i].Sure > shown.Sure })
	isLeastConfident := shown.Why != "" && rank < previewRows
	isFirst := len(p.First) < previewRows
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
		p.LeastConfident = ranked[:min(len(ranked), previewRows)]
	}
}
