package split

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/node/input"
)

// inspect checks a test file for mistakes that would make its scores meaningless, and adds notes or returns an error.
func (t *Test) inspect(own ml.Card) error {
	hasColumn := func(c ml.Column) bool { return t.Inputs.Has(c.Name) }
	if !own.IsImageModel() && len(own.Columns) > 0 && !slices.ContainsFunc(own.Columns, hasColumn) {
		return fmt.Errorf("%s has the target, but none of the features (%s). Merge it with the file that has them",
			t.path, phrase.Names(ml.Names(own.Columns)))
	}
	answers := rowmatch.Count(t.Answers)
	if len(answers) == 1 {
		const text = "every test row has the same target value, %.40q. " +
			"If that is a placeholder, the scores are meaningless: use a file with the true labels"
		t.Notes = append(t.Notes, fmt.Sprintf(text, t.Answers[0]))
		t.warn("all test rows have the same target value, so the ranks mean little")
		return nil
	}
	var unknown []string
	rowsWithUnknown := 0
	for _, answer := range slices.Sorted(maps.Keys(answers)) {
		if !t.IsNumber && ml.MatchLabel(own.Labels, answer) < 0 {
			unknown = append(unknown, answer)
			rowsWithUnknown += answers[answer]
		}
	}
	if unknown != nil {
		const text = "your test set has %s of a class that your table lacks: %s. " +
			"A model that was not trained on it gets them wrong"
		t.Notes = append(t.Notes, fmt.Sprintf(text, ml.CountRows(rowsWithUnknown), phrase.Names(unknown)))
	}
	if name := t.givenAwayBy(own); name != "" {
		t.IsGivenAway = true
		t.Notes = append(t.Notes, fmt.Sprintf("the column %s alone determines the target in your test set, but not in your table. "+
			"If the labels come from a sample submission, use a file with the true ones", name))
	}
	return nil
}

// givenAwayBy returns a column that determines the target in the test but not in the training table, or "".
func (t *Test) givenAwayBy(own ml.Card) string {
	if own.IsImageModel() {
		return ""
	}
	facts := cmp.Or(own.Facts, &ml.Facts{})
	given := t.Inputs.For(own, input.NamesOf(own.Columns))
	for j, column := range own.Columns {
		cells := make([]string, len(given))
		for i, row := range given {
			cells[i] = row[j].String()
		}
		errors := 1.0
		if facts.Relies == nil || facts.GiveAway != nil || slices.Contains(facts.ImportantFeatures(), column.Name) {
			errors = 1 - own.Accuracy // the model may rely on this column, so expect the column alone to be as accurate
		}
		if t.Inputs.Has(column.Name) && !slices.Contains(facts.GiveAway, column.Name) && decides(cells, t.Answers, errors) {
			return column.Name
		}
	}
	return ""
}

// decides reports whether a column gives the labels away: its cells equal the labels, or rows with equal cells always have
// equal labels, too often to be luck. errors is the lowest error rate that a column without a leak could plausibly reach.
func decides(cells, answers []string, errors float64) bool {
	const luck = 1e-4
	if slices.Equal(cells, answers) {
		return true
	}
	answerOf := map[string]string{}
	for i, cell := range cells {
		if answer, ok := answerOf[cell]; ok && answer != answers[i] {
			return false
		}
		answerOf[cell] = answers[i]
	}
	commonest := slices.Max(slices.Collect(maps.Values(rowmatch.Count(answers))))
	errors = min(errors, 1-float64(commonest)/float64(len(answers)))
	repeated := len(cells) - len(answerOf)
	return 2*repeated > len(cells) && math.Pow(1-errors, float64(repeated)) < luck
}
