package report

import (
	"slices"
	"strconv"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/note"
)

// GainsTitle introduces the table of api.Cells.Gains.
const GainsTitle = "Each member on its own rows, as it reports:"

var verdictTexts = map[string]string{api.Better: "better", api.Worse: "worse", api.Unknown: "not clear"}

// gainCells returns api.Cells.Gains, or nil without gains.
func gainCells(gains []api.Gain) [][]string {
	if len(gains) == 0 {
		return nil
	}
	rows := [][]string{{"MEMBER", "ROWS", "ALONE", "TOGETHER", ""}}
	format := note.Percent
	if slices.ContainsFunc(gains, func(g api.Gain) bool { return g.Number }) {
		rows[0] = []string{"MEMBER", "ROWS", "MAE ALONE", "MAE TOGETHER", ""}
		format = func(mae float64) string { return ml.Thousands(ml.Round(mae, 0)) }
	}
	for _, g := range gains {
		row := []string{g.Name, "-", "-", "-", gainRemark(g)}
		if g.Verdict != "" {
			row = []string{g.Name, ml.Thousands(strconv.Itoa(g.Rows)), format(g.Alone), format(g.Together), gainRemark(g)}
		}
		rows = append(rows, row)
	}
	return rows
}

func gainRemark(g api.Gain) string {
	switch {
	case g.Verdict == "" && g.Offline:
		return "offline"
	case g.Verdict == "":
		return "does not report"
	case g.Offline:
		return verdictTexts[g.Verdict] + " (offline now)"
	}
	return verdictTexts[g.Verdict]
}
