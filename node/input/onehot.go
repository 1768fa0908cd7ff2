package input

import (
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
)

// A dummy is a one-hot column, as made by pandas.get_dummies: sex_female is 1 if sex is female.
type dummy struct {
	index    int
	category string
}

// NamesOf indexes the names of a model's columns. Unlike NewNames, it also detects possible one-hot columns.
func NamesOf(columns []ml.Column) Names {
	n := NewNames(ml.Names(columns))
	n.dummies = map[string][]dummy{}
	for index, c := range columns {
		if len(c.Name) > 100 || strings.Count(c.Name, "_") > 10 || !mayBeDummy(c) { // limit memory: each _ adds an entry
			continue
		}
		for i := 1; i < len(c.Name)-1; i++ {
			if c.Name[i] == '_' {
				key := ml.ColumnKey(c.Name[:i])
				n.dummies[key] = append(n.dummies[key], dummy{index, ml.LabelKey(c.Name[i+1:])})
			}
		}
	}
	return n
}

// mayBeDummy reports whether a column has only 0 and 1, or True and False, as far as its card tells.
func mayBeDummy(c ml.Column) bool {
	if c.Text {
		no, yes := ml.MatchLabel(c.Values, "false") >= 0, ml.MatchLabel(c.Values, "true") >= 0
		return len(c.Values)+c.Hidden == 2 && no && (yes || c.Hidden == 1)
	}
	return c.Min == 0 && (c.Max == 0 || c.Max == 1) && (c.Typical == 0 || c.Typical == 1)
}

// toDummies fills a member's missing one-hot columns from the request's categorical columns.
func (r Rows) toDummies(rows []ml.Row, columns []ml.Column, names Names) {
	for key, dummies := range names.dummies {
		if len(r.alike[key]) != 1 || names.alike[key] != nil {
			continue
		}
		for i, row := range rows {
			given := r.Values[i][r.alike[key][0]].String()
			if table.IsMissing(given) {
				continue
			}
			category := ml.LabelKey(given)
			named := slices.ContainsFunc(dummies, func(d dummy) bool { return d.category == category })
			for _, d := range dummies {
				// A category may have no one-hot column (pandas' drop_first); then all of them become 0. Do that only if the
				// value and the column's suffix are both words or both numbers, so that age=30 does not set age_missing to 0.
				c := &columns[d.index]
				if row[d.index].IsUnknown() && (named || (c.Text || c.Max == 1 || c.Support > 0) && isNumber(category) == isNumber(d.category)) {
					row[d.index] = dummyValue(c, d.category == category)
				}
			}
		}
	}
}

// zeroColumns returns the indexes of a member's one-hot columns that the rows lack, and that are surely 0: each row has a 1
// in another of the same source. pandas.get_dummies makes no column for a category that the rows do not have.
func (r Rows) zeroColumns(columns []ml.Column, member Names) (zeros []int) {
	given := map[string][]int{} // by source, the indexes in r
	for j := range columns {
		source := columns[j].OneHot
		if source == "" {
			continue
		}
		if found := r.Sources(columns[j].Name, member); found != nil && !slices.Contains(r.Padded, found[0]) {
			given[source] = append(given[source], found[0])
		} else {
			zeros = append(zeros, j)
		}
	}
	isComplete := map[string]bool{}
	for source, indexes := range given {
		lacksOne := func(row ml.Row) bool {
			return !slices.ContainsFunc(indexes, func(j int) bool { return isOne(row[j]) })
		}
		isComplete[source] = !slices.ContainsFunc(r.Values, lacksOne)
	}
	return slices.DeleteFunc(zeros, func(j int) bool { return !isComplete[columns[j].OneHot] })
}

func isOne(v ml.Value) bool {
	x, _ := new(ml.Column).Read(v)
	return x == 1
}

// withoutZeros returns some of a member's columns, less its zeroColumns.
func (r Rows) withoutZeros(some, columns []ml.Column, member Names) []ml.Column {
	isZero := map[string]bool{}
	for _, j := range r.zeroColumns(columns, member) {
		isZero[columns[j].Name] = true
	}
	return slices.DeleteFunc(some, func(c ml.Column) bool { return isZero[c.Name] })
}

// fillZeros sets the missing values in some one-hot columns to 0, or False.
func fillZeros(rows []ml.Row, columns []ml.Column, indexes []int) {
	for _, j := range indexes {
		zero := ml.Number(0)
		if columns[j].Text {
			zero = ml.Text("False")
		}
		for _, row := range rows {
			if row[j].IsUnknown() {
				row[j] = zero
			}
		}
	}
}

func isNumber(category string) bool { return strings.Trim(category, "-.0123456789") == "" }

// isTrue reports whether a cell of a one-hot column is set.
func isTrue(cell string) bool {
	value, _ := table.ParseBool(cell)
	return value || cell == "1"
}

// dummyValue encodes a boolean the way column c does: as 0 and 1, or as False and True.
func dummyValue(c *ml.Column, yes bool) ml.Value {
	switch {
	case !c.Text && yes:
		return ml.Number(1)
	case !c.Text:
		return ml.Number(0)
	case isTrue(c.Values[0]) == yes:
		return ml.Text(c.Values[0])
	case c.Hidden > 0:
		return ml.Text("True")
	}
	return ml.Text(c.Values[1])
}

// IsDummyFor reports whether the named column of r is decoded into one of a member's categorical columns.
func (r Rows) IsDummyFor(name string, columns []ml.Column, names Names) bool {
	for i := range min(len(name), 100) {
		if name[i] != '_' {
			continue
		}
		j, ok := names.indexes[name[:i]]
		if ok && (columns[j].Hidden > 0 || slices.Contains(columns[j].Values, name[i+1:])) && r.Sources(name[:i], names) == nil {
			return true
		}
	}
	return false
}

// fromDummies reverses one-hot encoding for column c: if c is sex and row i of r has sex_female=1, rows[i][index] becomes
// female.
func (r Rows) fromDummies(rows []ml.Row, index int, c *ml.Column) {
	categories := c.Values
	prefix := c.Name + "_"
	if c.Hidden > 0 { // c.Values is incomplete, so accept unlisted ones
		for _, name := range r.List {
			if category, ok := strings.CutPrefix(name, prefix); ok {
				categories = append(slices.Clip(categories), category)
			}
		}
	}
	for _, category := range categories {
		from, ok := r.indexes[prefix+category]
		for i := 0; ok && i < len(rows); i++ {
			if isTrue(r.Values[i][from].String()) {
				rows[i][index] = ml.Text(category)
			}
		}
	}
}
