package compare

import (
	"regexp"
	"slices"

	"caucus/ml"
)

// placeholder matches the names that Caucus gives to the columns of a matrix or of a file without a header, and pandas' own.
var placeholder = regexp.MustCompile(`^(feature|column)?\d+$`)

// AreUnnamed reports whether the columns have only positions for names, so that equal names prove nothing.
func AreUnnamed(columns []ml.Column) bool {
	isNamed := func(c ml.Column) bool { return !placeholder.MatchString(c.Name) }
	return len(columns) > 0 && !slices.ContainsFunc(columns, isNamed)
}

// otherUnnamedFeatures returns why the features of two tables, which are matched by position, clearly mean something
// different, or "". It needs equal classes, since tables of other classes rightly have other values.
func otherUnnamedFeatures(own, f *File) string {
	if !AreUnnamed(own.Columns) || !AreUnnamed(f.Columns) || !hasSameClasses(own, f) {
		return ""
	}
	if !own.Signature.IsUnrelatedTo(f.Signature) && !hasMisplacedColumns(own, f) {
		return ""
	}
	return "its features have no names, and their values do not fit this node's at the same positions. " +
		"Name the features, or share a pipeline that includes the vectorizer or encoder"
}

// hasMisplacedColumns reports whether several columns have quite other values in f, and either most columns do, or
// their values are at another position.
func hasMisplacedColumns(own, f *File) bool {
	var mine, its []*ml.Column
	shared := 0
	for j := range own.Columns {
		a, b := &own.Columns[j], f.column(own.Columns[j].Name, own)
		if !hasRange(a) || !hasRange(b) {
			continue
		}
		shared++
		if !isWithin(a.Typical, b) && !isWithin(b.Typical, a) {
			mine = append(mine, a)
			its = append(its, b)
		}
	}
	moved := 0
	for _, a := range mine {
		if slices.ContainsFunc(its, func(b *ml.Column) bool { return isSimilar(a, b) }) {
			moved++
		}
	}
	areMostApart := len(mine) >= minApartColumns && 2*len(mine) > shared
	areMostMoved := moved >= 2 && 2*moved > len(mine)
	return areMostApart || areMostMoved
}
