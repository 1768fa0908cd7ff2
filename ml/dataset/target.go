package dataset

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"

	"caucus/internal/advice"
	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/internal/parallel"
	"caucus/ml/table"
)

// The most classes of a target that is text, integers, or other numbers.
const (
	maxLabels         = 250
	maxNumericLabels  = 50
	maxFractionLabels = 10
)

// labelColumn returns the column to predict.
func (f *file) labelColumn() (*table.Column, error) {
	if f.options.Label != "" {
		return f.find(f.options.Label)
	}
	names := f.names()
	for _, name := range f.options.TeamLabels {
		if i := ml.FindName(names, cmp.Or(f.FormerNames[name], name)); i >= 0 {
			f.note("The target is %s, as in your team. %s", names[i], advice.ChooseTarget)
			return f.Columns[i], nil
		}
	}
	if i := ml.GuessTargetColumn(names); i >= 0 {
		f.note("The target is %s. %s", names[i], advice.ChooseTarget)
		return f.Columns[i], nil
	}
	full := slices.DeleteFunc(slices.Clone(f.Columns), func(c *table.Column) bool { return c.CountNonMissing() < f.Rows/2 })
	if len(full) == 0 {
		return nil, errors.New("most cells are empty")
	}
	which := "the last column"
	for len(full) > 2 && isBookkeeping(full[len(full)-1]) {
		full, which = full[:len(full)-1], "the last column before "+full[len(full)-1].Name
	}
	first, last := full[0], full[len(full)-1]
	_, why := labelsOf(last, "")
	if why == "" || why == manyNumbers {
		f.note("The target is %s, %s. %s", last.Name, which, advice.ChooseTarget)
		return last, nil
	}
	if _, no := labelsOf(first, ""); last.Form.Text && no == "" {
		f.note("The target is %s, the first column. %s", first.Name, advice.ChooseTarget)
		return first, nil
	}
	return nil, fmt.Errorf("%s, %s, cannot be predicted: it %s. %w", last.Name, which, why, advice.ChooseTarget)
}

// isBookkeeping reports whether c looks like metadata added by the exporting program, such as _status or an id.
func isBookkeeping(c *table.Column) bool {
	return strings.HasPrefix(c.Name, "_") || isFormState(c) || identifiesRows(c)
}

// identifiesRows reports whether c is named like an id, and has no value twice.
func identifiesRows(c *table.Column) bool {
	name := strings.TrimPrefix(c.Name, "_")
	hasName := c.Unnamed || IsIDName(name) || rowName.MatchString(name)
	return hasName && len(c.Count(1000)) >= min(c.CountNonMissing(), 1000)
}

// isFormState reports whether c is the status column that the survey tool REDCap adds to each form, with the values 0, 1
// and 2 (Complete). A real target with a similar name, such as booking_complete, has both 0 and 1 but never 2.
func isFormState(c *table.Column) bool {
	uses := c.Count(1000)
	hasName := strings.HasSuffix(ml.ColumnKey(c.Name), "complete") || strings.HasPrefix(c.Name, "Complete?")
	return hasName && len(uses) <= 3 && (len(uses) == 1 || uses["2"]+uses["Complete"] > 0)
}

// labelsOf returns the labels in a column, and how many rows have each. If the column cannot be
// predicted, it says why.
func labelsOf(c *table.Column, as string) (uses map[string]int, why string) {
	uses = c.Count(1000)
	if _, words := c.MissingMarkers(); len(uses) <= 50 && 10*words > c.CountNonMissing() && 2*len(uses) < c.CountNonMissing() {
		return uses, "" // numbers mixed with words, such as the classes 1 to 30 and "other"
	}
	if !c.Form.Text { // in a numeric column, a marker such as "unknown" is not a label
		maps.DeleteFunc(uses, func(label string, _ int) bool { return table.IsMissingNumber(label) })
	}
	fraction, amounts := false, len(uses) == c.CountNonMissing() // amounts: all values are large and distinct
	for label := range uses {
		x, _ := c.Form.Number(label)
		fraction, amounts = fraction || x != math.Trunc(x), amounts && x >= 1000
	}
	switch n := len(uses); {
	case n == 0:
		return nil, "is empty"
	case c.Form.Text && n > maxLabels:
		return nil, fmt.Sprintf("has too many distinct values for classification: %d, and the limit is %d", n, maxLabels)
	case c.Form.Text && n > c.CountNonMissing()/2 && c.CountNonMissing() > 10:
		return nil, fmt.Sprintf("has too many distinct values for classification: %d, and the limit is half of its rows", n)
	case c.Form.Date != "":
		return nil, "holds dates. Convert them to numbers, such as the days until then"
	case !c.Form.Text && (n > maxNumericLabels || n > maxFractionLabels && fraction):
		return nil, manyNumbers
	case !c.Form.Text && as != Classification && (n > 5 && amounts || n > 10 && n > c.CountNonMissing()/2): // --as labels skips this
		return nil, manyNumbers
	}
	return uses, ""
}

// manyNumbers is the reason that labelsOf gives for a column that suits regression but not classification.
const manyNumbers = "has too many distinct numbers for classification"

// readTarget reads the target column c into t, as labels or as numbers.
func (f *file) readTarget(t *Dataset, c *table.Column) error {
	uses, why := labelsOf(c, f.options.As)
	switch as := f.options.As; {
	case as != "" && as != Regression && as != Classification:
		return fmt.Errorf("unknown task %q: choose %s (regression) or %s (classification)", as, Regression, Classification)
	case as == Regression || as == "" && why == manyNumbers:
		return f.readNumbers(t, c)
	case why == manyNumbers:
		const text = "%s %s: the limit is %d, or %d with fractions. Bin them, or use regression. %w"
		return fmt.Errorf(text, c.Name, why, maxNumericLabels, maxFractionLabels, advice.DetectTask)
	case why != "":
		return fmt.Errorf("%s cannot be the target: it %s", c.Name, why)
	case as == "" && !c.Form.Text && len(uses) >= 5:
		f.note("The %d distinct numbers in %s are treated as classes. %s", len(uses), c.Name, advice.UseRegression)
	}
	f.readLabels(t, c, uses)
	return nil
}

// readLabels puts the labels into t, and leaves out rows without one.
func (f *file) readLabels(t *Dataset, c *table.Column, uses map[string]int) {
	form := c.Form
	c.Read(table.Form{Text: true})
	for i, word := range c.Words {
		if form.Comma && uses[word] > 0 {
			c.Words[i] = form.Read(word).String()
			uses[c.Words[i]] += uses[word]
		} else if isInQuotes(c, i) {
			c.Words[i] = "'" + word
			uses[c.Words[i]] += uses[word]
		}
	}
	if len(c.Joined) > 0 {
		f.note("Spelling variants of a class label were merged: %s.", phrase.And(c.Joined, 12))
	}
	t.Labels = ml.SortLabels(slices.DeleteFunc(slices.Clone(c.Words), func(label string) bool { return uses[label] == 0 }))
	labels := []int{-1} // maps a category code in c.Texts to the index of its label
	for _, word := range c.Words {
		labels = append(labels, slices.Index(t.Labels, word))
	}
	keep := make([]bool, f.Rows)
	t.Y = make([]int, 0, f.Rows)
	for i, code := range c.Texts {
		if keep[i] = labels[code] >= 0; keep[i] {
			t.Y = append(t.Y, labels[code])
		}
	}
	f.noteLabelCodes(t)
	f.keepRows(t, c, keep)
}

// isInQuotes reports whether the file has c.Words[i] in single quotes, as in '-1'. Parsing takes the first quote for a
// spreadsheet's escape, and stored hashes depend on that.
func isInQuotes(c *table.Column, i int) bool {
	word := c.Words[i]
	if !table.LooksLikeFormula(word) || !strings.HasSuffix(word, "'") {
		return false
	}
	return strings.TrimSpace(c.Cell(slices.Index(c.Texts, int32(1+i))).Original()) == "'"+word
}

// keepRows removes the rows that have no value in the target column c, and parses the other columns.
func (f *file) keepRows(t *Dataset, c *table.Column, keep []bool) {
	if n := f.Rows - t.Len(); n > 0 {
		f.note("%s dropped: the target %s is missing.", phrase.Count(n, "row is", "rows are"), c.Name)
	}
	t.hashes, t.InFile = table.Filter(t.hashes, keep), table.Filter(t.InFile, keep)
	t.IDs = table.Filter(t.IDs, keep)
	f.personIDs = table.Filter(f.personIDs, keep)
	f.Columns = slices.DeleteFunc(f.Columns, func(other *table.Column) bool { return other == c })
	others := slices.Concat(f.Columns, f.dropped)
	parallel.For(len(others), func(j int) {
		other := others[j]
		other.Read(other.Form)
		other.KeepRows(keep)
	})
}

// Values of Options.As: whether a numeric target means regression or classification.
const (
	Regression     = "number"
	Classification = "labels" // each distinct number is a class
)

// readNumbers puts the numbers to predict into t, and leaves out rows without one.
func (f *file) readNumbers(t *Dataset, c *table.Column) error {
	if c.Form.Text || c.Form.Date != "" {
		return fmt.Errorf("%s cannot be a regression target: it holds %s", c.Name, map[bool]string{true: "text", false: "dates"}[c.Form.Text])
	}
	c.Read(c.Form)
	t.form = table.Form{Comma: c.Form.Comma, Percent: c.Form.Percent, Fractions: c.Form.Fractions, Notation: c.Form.Notation}
	keep := make([]bool, f.Rows)
	for i, x := range c.Numbers {
		if keep[i] = !math.IsNaN(x); keep[i] {
			t.Numbers = append(t.Numbers, x)
		}
	}
	if len(t.Numbers) < 2 || slices.Min(t.Numbers) == slices.Max(t.Numbers) {
		return fmt.Errorf("%s cannot be a regression target: it needs at least two distinct values", c.Name)
	}
	f.keepRows(t, c, keep)
	return nil
}

// TargetText returns the target value of row i as text.
func (t *Dataset) TargetText(i int) string {
	if t.Numbers != nil {
		return ml.Number(t.Numbers[i]).String()
	}
	return t.Labels[t.Y[i]]
}
