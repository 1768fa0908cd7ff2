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

// gainCells returns api.Cells.Gains, or nil without gains. It withholds an accuracy with fewer than minErrors errors.
func gainCells(gains []api.Gain, minErrors int) [][]string {
	if len(gains) == 0 {
		return nil
	}
	rows := [][]string{{"MEMBER", "ROWS", "ALONE", "TOGETHER", ""}}
	format := func(accuracy float64, rows int) string {
		const rounding = 0.005
		if minErrors > 0 && (1-accuracy-rounding)*float64(rows) < float64(minErrors) {
			return "withheld"
		}
		return note.Percent(accuracy)
	}
	if slices.ContainsFunc(gains, func(g api.Gain) bool { return g.Number }) {
		rows[0] = []string{"MEMBER", "ROWS", "MAE ALONE", "MAE TOGETHER", ""}
		format = func(mae float64, _ int) string { return ml.Thousands(ml.Round(mae, mae)) }
	}
	for _, g := range gains {
		row := []string{g.Name, "-", "-", "-", gainRemark(g)}
		if g.Verdict != "" {
			count := ml.Thousands(strconv.Itoa(g.Rows))
			row = []string{g.Name, count, format(g.Alone, g.Rows), format(g.Together, g.Rows), gainRemark(g)}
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
