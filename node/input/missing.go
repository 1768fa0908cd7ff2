package input

import (
	"slices"

	"caucus/ml"
	"caucus/ml/train"
	"caucus/node/api"
	"caucus/node/note"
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

// Lacks is like Names.Lacks, but omits the one-hot columns that are surely 0.
func (r Rows) Lacks(columns []ml.Column, member Names) []ml.Column {
	return r.withoutZeros(r.Names.Lacks(columns, member), columns, member)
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

// AsNumber follows the name of a numeric feature for which the rows have only text.
const AsNumber = " as a number"

// MissingFor lists the columns of a member's model that the rows lack, or that hold text where it needs numbers.
func (r Rows) MissingFor(member ml.Card, names Names) []string {
	lacking := ml.Names(r.Lacks(member.Columns, names))
	zeros := r.zeroColumns(member.Columns, names)
	for j, c := range member.Columns {
		index := r.FindFor(names, c.Name)
		if slices.Contains(r.Padded, index) && !slices.Contains(zeros, j) {
			lacking = append(lacking, c.Name)
		}
		if index < 0 || c.Text || c.Date != "" || c.MayHoldText() {
			continue
		}
		isOdd := func(row ml.Row) bool { return !row[index].IsUnknown() && c.IsUnparsable(row[index]) }
		isRead := func(row ml.Row) bool { return !row[index].IsUnknown() && !c.IsUnparsable(row[index]) }
		if !slices.ContainsFunc(r.Values, isRead) && slices.ContainsFunc(r.Values, isOdd) {
			lacking = append(lacking, c.Name+AsNumber)
		}
	}
	return lacking
}

// MissingNotes warns if the file lacks columns that this node's built-in model was trained on. It is for files that no
// round predicts: a round's notes cover all members.
func (t *TableReader) MissingNotes() []string {
	if !slices.Contains(train.Kinds(), t.own.Kind) || t.own.IsImageModel() {
		return nil
	}
	lacking := t.names.Lacks(t.own.Columns, t.ownNames)
	if lacking == nil {
		return nil
	}
	isKey := slices.ContainsFunc(lacking, func(c ml.Column) bool { return IsKeyFeature(t.own, c) })
	return []string{note.MissingFeatures.With("features", ml.Names(lacking), "key", isKey).Text}
}
