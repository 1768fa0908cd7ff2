package report

import (
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

// GainsTitle introduces the table of api.Cells.Gains.
const GainsTitle = "Each member on its own rows, as it reports:"

var verdictTexts = map[string]string{api.Better: "better", api.Worse: "worse", api.Unknown: "not clear"}

// gainCells returns api.Cells.Gains, or nil without gains. If minErrors is set, the size of a class must stay private, so it
// withholds the figures of classification.
func gainCells(gains []api.Gain, minErrors int) [][]string {
	first := slices.IndexFunc(gains, func(g api.Gain) bool { return g.Verdict != "" })
	if first < 0 {
		return nil
	}
	usual := gains[first].Metric
	title := strings.ToUpper(usual.Name())
	rows := [][]string{{"MEMBER", "ROWS", title + " ALONE", title + " TOGETHER", ""}}
	for _, g := range gains {
		format := func(score float64) string {
			switch {
			case minErrors > 0:
				return "withheld"
			case g.Metric != usual:
				return g.Metric.Format(score) + " (" + g.Metric.Name() + ")"
			}
			return g.Metric.Format(score)
		}
		row := []string{g.Name, "-", "-", "-", gainRemark(g)}
		if g.Verdict != "" {
			count := ml.Thousands(strconv.Itoa(g.Rows))
			row = []string{g.Name, count, format(g.MetricAlone), format(g.MetricTogether), gainRemark(g)}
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
