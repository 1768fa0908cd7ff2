package cli

import (
	"fmt"
	"math"
	"os"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
)

const (
	shownContributions = 10
	barWidth           = 16 // of the largest contribution
)

// showWhy prints the result of --why.
func showWhy(c api.Consensus) {
	if c.Because != "" {
		say("\n%s", c.Because)
	}
	if c.Explanation != nil && len(c.Explanation.Contributions) > 0 {
		printTable(os.Stderr, explanationTable(c.Explanation))
	}
}

// explanationTable returns a sum that leads from the base value to the prediction, with a signed bar for each term.
func explanationTable(e *api.Explanation) [][]string {
	var names []string
	var effects []float64
	for i, c := range e.Contributions {
		if i < shownContributions {
			names = append(names, fmt.Sprintf("%.40s=%.30s", c.Column, c.Value))
			effects = append(effects, c.Effect)
			continue
		}
		names[shownContributions-1] = fmt.Sprintf("%d other features", len(e.Contributions)-shownContributions+1)
		effects[shownContributions-1] += c.Effect
	}
	largest := max(slices.Max(effects), -slices.Min(effects))
	total := "prediction"
	format := func(x float64) string { return ml.Thousands(ml.Round(x, largest/5)) }
	if e.Class != "" {
		total = "probability of " + e.Class
		format = func(x float64) string { return ml.Round(100*x, 1) + "%" }
		largest = max(largest, 0.1) // tiny effects get tiny bars
	}
	if e.Without != nil {
		total += ", without " + strings.Join(e.Without, ", ")
	}
	const heading = "SHAPLEY VALUE"
	aligned := func(text string) string { return fmt.Sprintf("%*s", len(heading), text) }
	rows := [][]string{{"FEATURE", heading, ""}, {"base value", aligned(format(e.Base)), ""}}
	for i, bar := range signedBars(effects, largest) {
		text := format(effects[i])
		if effects[i] > 0 && text != format(0) {
			text = "+" + text
		}
		rows = append(rows, []string{names[i], aligned(text), bar})
	}
	return append(rows, []string{total, aligned(format(e.Output)), ""})
}

// signedBars draws negative values to the left of an axis, and positive ones to its right.
func signedBars(values []float64, largest float64) (bars []string) {
	length := func(x float64) int {
		if x <= 0 {
			return 0
		}
		return int(math.Round(barWidth * (x / largest)))
	}
	left := length(-slices.Min(values))
	for _, x := range values {
		bars = append(bars, fmt.Sprintf("%*s│%s", left, strings.Repeat("█", length(-x)), strings.Repeat("█", length(x))))
	}
	return bars
}
