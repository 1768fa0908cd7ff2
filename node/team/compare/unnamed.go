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
	moved, unrelated := 0, 0
	for j, a := range mine {
		if hasSimilar(its, a) && hasSimilar(mine, its[j]) {
			moved++
		}
		if !mayBeShifted(a, its[j]) {
			unrelated++
		}
	}
	areMostApart := len(mine) >= minApartColumns && 2*len(mine) > shared && 2*unrelated > len(mine)
	areMostMoved := moved >= 2 && 2*moved > len(mine)
	return areMostApart || areMostMoved
}

func hasSimilar(columns []*ml.Column, c *ml.Column) bool {
	return slices.ContainsFunc(columns, func(other *ml.Column) bool { return isSimilar(c, other) })
}

// mayBeShifted reports whether two ranges may be parts of one population, as small and large diamonds are: their widths
// are comparable, and the gap between them is at most twice the wider one.
func mayBeShifted(a, b *ml.Column) bool {
	wider := max(a.Max-a.Min, b.Max-b.Min)
	narrower := min(a.Max-a.Min, b.Max-b.Min)
	gap := max(a.Min, b.Min) - min(a.Max, b.Max)
	return gap <= 2*wider && wider < sureUnitFactor*narrower
}
