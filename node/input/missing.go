package input

import (
	"fmt"
	"slices"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/api/shell"
)

// Lacks returns those of a member's columns that n cannot supply, even by one-hot encoding or decoding. member is the index
// of the names in columns.
func (n Names) Lacks(columns []ml.Column, member Names) (lacking []ml.Column) {
	given := map[int]bool{}
	for key := range n.alike {
		for _, d := range member.dummies[key] {
			given[d.index] = member.alike[key] == nil
		}
	}
	for j, c := range columns {
		isDummy := func(category string) bool { _, ok := n.indexes[c.Name+"_"+category]; return ok }
		if !given[j] && n.Sources(c.Name, member) == nil && !slices.ContainsFunc(c.Values, isDummy) {
			lacking = append(lacking, c)
		}
	}
	return lacking
}

// MarkAsList records that r was read from a request's list of rows, and which columns none of them has, not even as null.
func (r *Rows) MarkAsList(features []api.Features) {
	r.IsList = true
	if r.AreImages() {
		return
	}
	for j, name := range r.List {
		hasColumn := func(f api.Features) bool {
			_, isNamed := f.ByName[name]
			return isNamed || f.ByName == nil
		}
		if !slices.ContainsFunc(features, hasColumn) {
			r.Padded = append(r.Padded, j)
		}
	}
}

// MissingFor lists the columns of a member's model that the rows lack, or that hold text where it needs numbers.
func (r Rows) MissingFor(member ml.Card, names Names) string {
	lacking := ml.Names(r.Lacks(member.Columns, names))
	for _, c := range member.Columns {
		index := r.FindFor(names, c.Name)
		if slices.Contains(r.Padded, index) {
			lacking = append(lacking, c.Name)
		}
		if index < 0 || c.Text || c.Date != "" || c.Min == c.Max {
			continue
		}
		isOdd := func(row ml.Row) bool { return !row[index].IsUnknown() && c.IsUnparsable(row[index]) }
		isRead := func(row ml.Row) bool { return !row[index].IsUnknown() && !c.IsUnparsable(row[index]) }
		if !slices.ContainsFunc(r.Values, isRead) && slices.ContainsFunc(r.Values, isOdd) {
			lacking = append(lacking, c.Name+" as a number")
		}
	}
	return phrase.NamesAnd(lacking)
}

// missingColumns returns a warning if a file lacks columns that this node's built-in model was trained on, or "". That is
// common in the test files of competitions, and makes the model far worse than its measured score.
func missingColumns(own ml.Card, ownNames, file Names) string {
	if !slices.Contains(train.Kinds(), own.Kind) {
		return ""
	}
	var names []string
	var strongest ml.Column
	for _, c := range file.Lacks(own.Columns, ownNames) {
		if names = append(names, c.Name); c.Tells > strongest.Tells {
			strongest = c
		}
	}
	if len(names) == 0 {
		return ""
	}
	note := fmt.Sprintf("the file lacks %d of the %d features that this node was trained on (%s). ", len(names), len(own.Columns), phrase.Names(names))
	switch {
	case strongest.Tells == 0:
		note += "Predictions can be worse than the validation score"
	case strongest.Tells < 5:
		note += fmt.Sprintf("Taken alone, each explains less than 5%% of %s", own.Target)
	default:
		note += fmt.Sprintf("%s alone explains %d%% of %s, so predictions can be much worse than the validation score", strongest.Name, strongest.Tells, own.Target)
	}
	if len(names) == len(own.Columns) { // don't suggest --ignore: no column would be left
		return note
	}
	return note + ". Retrain the model without them (--ignore " + shell.Quote(shell.Columns(names)) + ")"
}
