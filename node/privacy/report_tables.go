package privacy

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/plain"
	"caucus/ml"
	"caucus/ml/centroids"
	"caucus/ml/dataset"
	"caucus/ml/onnx"
)

func columnsTable(list []ml.Column, private []string) [][]string {
	rows := [][]string{{"feature", "rare categories", "predictive power", "values"}}
	isMeasured := slices.ContainsFunc(list, func(c ml.Column) bool { return c.Tells > 0 }) // Tells is 0 for all external models
	for _, c := range list {
		rare, tells := strconv.Itoa(c.Hidden), "-"
		if c.IsFreeText() || c.Text && slices.Contains(private, c.Name) { // its categories are neither listed nor counted
			rare = "-"
		}
		if isMeasured {
			tells = fmt.Sprint(c.Tells, "%")
		}
		values := append([]string{formatRange(c)}, c.Unknown...)
		if c.Text {
			values = c.Values
		}
		rows = append(rows, []string{c.Name, rare, tells, strings.Join(values, ", ")})
	}
	return rows
}

func formatRange(c ml.Column) string {
	if !c.HasRange() && c.Support > 0 {
		return "no range, median " + number(c, c.Typical)
	}
	if !c.HasRange() {
		return "no range"
	}
	if c.Min == c.Max {
		return number(c, c.Min)
	}
	return fmt.Sprintf("%s to %s, median %s", number(c, c.Min), number(c, c.Max), number(c, c.Typical))
}

func number(c ml.Column, x float64) string {
	if c.Typical = x; c.Date != "" {
		return c.Example()
	}
	return strings.TrimSpace(ml.Round(x, 0) + " " + c.Form.Unit)
}

// groupsTable lists, for the privacy report, what members see of each cluster of training rows: its size and column means.
func groupsTable(g *centroids.Set, card ml.Card) [][]string {
	rows := [][]string{{"rows", "centroid"}}
	for i, means := range g.Means {
		var parts []string
		for _, c := range g.ColumnsOf(card) {
			if !c.Text {
				parts, means = append(parts, c.Name+" "+number(c, centroids.Unscale(&c, means[0]))), means[1:]
			}
			for _, word := range c.CommonCategories() {
				if means[0] > 0 {
					parts = append(parts, fmt.Sprintf("%s %s %.0f%%", c.Name, word, 100*means[0]))
				}
				means = means[1:]
			}
		}
		for _, c := range g.Cycles {
			parts = append(parts, fmt.Sprintf("the mean %s of %s", c.Cycle, g.ColumnsOf(card)[c.Column].Name))
		}
		rows = append(rows, []string{strconv.Itoa(g.Rows[i]), strings.Join(parts, ", ")})
	}
	return rows
}

// RareLabels returns a warning that names the classes with fewer than minRows rows, or "" if there are none.
func RareLabels(t *dataset.Dataset, minRows int) string {
	if t == nil {
		return ""
	}
	uses, minRows := make([]int, len(t.Labels)), max(minRows, ml.MinRows)
	for _, y := range t.Y {
		uses[y]++
	}
	var rare []string
	for i, n := range uses {
		if n < minRows {
			rare = append(rare, fmt.Sprintf("%s (%d)", t.Labels[i], n))
		}
	}
	if rare == nil {
		return ""
	}
	return fmt.Sprintf("Others see all class names, including those with fewer than %d rows: %s", minRows, strings.Join(rare, ", "))
}

// SampleDisclosure tells the user what follows from --send-rows. columns are those that leave, if they are known.
func SampleDisclosure(columns []string) string {
	const maxNamed = 50
	text := "Present and later members see the features of up to 1,000 of your rows, and your scores " +
		"alone and together. No target is sent, but they can often infer it by asking your model."
	if len(columns) == 0 {
		return text
	}
	names := plain.Line(strings.Join(columns[:min(len(columns), maxNamed)], ", "))
	if len(columns) > maxNamed {
		names += fmt.Sprintf(", and %d more in the privacy report", len(columns)-maxNamed)
	}
	return text + " These columns leave: " + names + "."
}

// LentModelDisclosure tells the user what a copy of their model reveals to teammates, beyond the published model card.
func LentModelDisclosure(whole ml.Card, unlisted []string, minRows int) string {
	hidden := fmt.Sprintf("the text categories that occur in fewer than %d %s", max(minRows, ml.MinRows), unitsOf(whole))
	if lacksPersons(whole) {
		hidden = "all text categories, even those of a single person"
	}
	for _, c := range whole.Columns {
		if c.MayIdentifyPersons() || slices.Contains(whole.Persons.Features, c.Name) {
			hidden = fmt.Sprintf("each value of %s with its prediction, and %s", c.Name, hidden)
		}
	}
	text := "The copy can reveal exact ranges, words from free-text columns, and numbers used as categories. It also reveals " + hidden
	if unlisted != nil {
		return fmt.Sprintf("%s, and lists %s.", text, strings.Join(unlisted, ", and "))
	}
	return fmt.Sprintf("%s (your model has %d).", text, len(whole.RareCategories(minRows)))
}

func countsPersons(whole ml.Card) bool { return whole.PersonCounts != nil && !whole.Persons.AreUnknown }

func unitsOf(whole ml.Card) string {
	if countsPersons(whole) {
		return "persons"
	}
	return "rows"
}

// lacksPersons reports whether the model card hides all categories because their persons could not be counted.
func lacksPersons(whole ml.Card) bool {
	isCounted := func(counts map[string]int) bool { return counts != nil }
	if !countsPersons(whole) || slices.ContainsFunc(whole.PersonCounts, isCounted) {
		return false
	}
	return len(whole.RareCategories(ml.MinRows)) > 0
}

// UnlistedCategories describes each column for which a lent model file lists more categories than fit on the card.
func UnlistedCategories(card ml.Card, file []byte) (columns []string) {
	if !slices.ContainsFunc(card.Columns, ml.Column.IsFreeText) {
		return nil
	}
	m, err := onnx.Load(file, onnx.Options{FeatureNames: ml.Names(card.Columns)})
	if err != nil { // a built-in model, whose card has all its categories
		return nil
	}
	for j, c := range card.Columns {
		if n := len(m.Categories(j)); c.IsFreeText() && n > 0 {
			columns = append(columns, fmt.Sprintf("%d values of %s", n, c.Name))
		}
	}
	return columns
}

// LentPredictionsDisclosure tells the user what teammates can learn from stored predictions for this many rows (--answers).
func LentPredictionsDisclosure(rows int) string {
	return fmt.Sprintf("The lent predictions cover %s, and include neither the rows nor your model. "+
		"Whoever guesses one of the rows can confirm it, and read its prediction.", ml.CountRows(rows))
}
