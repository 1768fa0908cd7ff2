// Package compare detects mismatches between the members' tables, such as other units, column names or label codes. It
// works on model cards and on predictions for labelled rows, and uses no network and no clock.
//
// Tables may rightly differ: one has young patients, and another old ones. So a vote is excluded only on strong evidence
// (see limits.go). Any other difference is shown to the user as a question.
package compare

import (
	"fmt"
	"math"
	"slices"

	"gonum.org/v1/gonum/stat"

	"caucus/ml"
	"caucus/node/api"
)

const scaleConflict = "%s is from %s there, and from %s here. %s Both need the same scale"

// otherTargetScale returns why two tables surely have their targets on different scales, or "".
func otherTargetScale(own, f *File) string {
	a, b := own.targetRange(), f.targetRange()
	hint := targetScaleHint(a, b)
	if !hasRange(a) || !hasRange(b) {
		return ""
	}
	isFarApart := areDisjoint(a, b) && max(a.Typical, b.Typical) >= farTargetFactor*min(a.Typical, b.Typical) &&
		!isExplainedBySize(own, f, b.Typical/a.Typical)
	var isSure bool
	switch {
	case hint == logHint:
		isSure = isFarApart || rangesOverlap(own, f)
	case hint == unitHint || unitFactor(a, b) >= sureUnitFactor:
		isHuge := hint == unitHint || isFarApart || unitFactor(a, b) >= hugeUnitFactor
		isSure = areBothEndsScaled(a, b) && (isHuge || areDisjoint(a, b) && rangesOverlap(own, f))
		hint = unitHint
	}
	if !isSure {
		return ""
	}
	return fmt.Sprintf(scaleConflict, a.Name, values(b), values(a), hint)
}

// isExplainedBySize reports whether a feature of f differs as its target does, by the square root of that factor at least.
// A kiosk has lower sales than a market, but also fewer visitors.
func isExplainedBySize(own, f *File, factor float64) bool {
	return slices.ContainsFunc(own.Columns, func(a ml.Column) bool {
		b := f.column(a.Name, own)
		if !hasRange(&a) || !hasRange(b) || min(a.Typical, b.Typical) <= 0 {
			return false
		}
		return math.Log(b.Typical/a.Typical)/math.Log(factor) >= 0.5
	})
}

// otherStandardisation returns why only one of two tables is standardised, or "".
func otherStandardisation(own, f *File) string {
	if own.Standard == nil && f.Standard == nil {
		return ""
	}
	isStandard := func(in *File, c *ml.Column) bool { _, is := slices.BinarySearch(in.Standard, c.Name); return is }
	if a, b := mostlyStandardised(own, f, isStandard); a != nil {
		return fmt.Sprintf(scaleConflict, a.Name, values(b), values(a), standardisedHint)
	}
	return ""
}

// otherScales reports ranges that hint at different scales, but too weakly to exclude a vote.
func otherScales(files []*File, f *File) (found []api.Difference) {
	own := files[0]
	if f.OtherTask != "" {
		return nil
	}
	if a, b := own.targetRange(), f.targetRange(); targetScaleHint(a, b) != "" {
		found = append(found, inColumn(api.InUnit, a, b, targetScaleHint(a, b)+" If only your populations differ, ignore this."))
	}
	mayBeStandard := func(in *File, c *ml.Column) bool { // guess from the range if the member has no table
		return !in.HasTable && c.Min < 0 && c.Max > 0 && math.Abs(c.Typical) < 1 && min(-c.Min, c.Max) < 5
	}
	if a, b := mostlyStandardised(own, f, mayBeStandard); a != nil {
		found = append(found, inColumn(api.InUnit, a, b, standardisedHint+" Then both need the same scale."))
	}
	return found
}

// targetRange returns the range of a regression target as a column, or nil in classification.
func (f *File) targetRange() *ml.Column {
	if f.Number == nil {
		return nil
	}
	target := f.Number.Column()
	target.Name = f.Target
	return &target
}

// targetScaleHint returns a question for the user if two target ranges seem to be on different scales, or "".
func targetScaleHint(small, large *ml.Column) string {
	if !hasRange(small) || !hasRange(large) {
		return ""
	}
	if small.Max > large.Max {
		small, large = large, small
	}
	isLogarithm := func(base float64) bool {
		return isWithin(math.Log(large.Typical)/math.Log(base), small) && isWithin(math.Pow(base, small.Typical), large)
	}
	switch median := large.Typical; {
	case median > minLogRatio*small.Max && (isLogarithm(math.E) || isLogarithm(10)):
		return logHint
	case small.Typical > 0 && median > minUnitRatio*small.Typical && median > small.Max:
		return unitHint
	}
	return ""
}

func isWithin(x float64, c *ml.Column) bool { return c.Extent().Clip(x) == x }

// rangesOverlap reports whether two tables have similar rows: in every shared column, even a constant one, each table's
// typical value lies in the other's range. Dates are skipped, since newer data always has later dates.
func rangesOverlap(own, f *File) bool {
	has := func(c, other *ml.Column) bool {
		if c.Text {
			return len(other.Values) == 0 || len(c.Values) == 0 || missing(other.Values[:1], c.Values) == 0
		}
		return isWithin(other.Typical, c)
	}
	others := map[string]ml.Column{}
	for _, c := range slices.Concat(f.Columns, f.Constant) {
		others[ml.ColumnKey(c.Name)] = c
	}
	for _, a := range slices.Concat(own.Columns, own.Constant) {
		b, ok := others[ml.ColumnKey(a.Name)]
		if ok && a.Date == "" && a.Text == b.Text && !(has(&a, &b) && has(&b, &a)) {
			return false
		}
	}
	return true
}

const (
	unitHint         = "Do both use the same unit?"
	logHint          = "Is one of them log-transformed?"
	standardisedHint = "Are the features of one table standardised?"
)

// mostlyStandardised detects that only one of two tables was standardised: most shared columns are standardised in one, and
// never negative in the other. It returns both tables' versions of an example column, or nils.
func mostlyStandardised(own, f *File, isStandard func(*File, *ml.Column) bool) (ownColumn, its *ml.Column) {
	shared, standardised := 0, 0
	for j := range own.Columns {
		a, b := &own.Columns[j], f.column(own.Columns[j].Name, own)
		if !hasRange(a) || !hasRange(b) {
			continue
		}
		if shared++; isStandard(own, a) && b.Min >= 0 || isStandard(f, b) && a.Min >= 0 {
			ownColumn, its = a, b
			standardised++
		}
	}
	if 2*standardised <= shared {
		return nil, nil
	}
	return ownColumn, its
}

// Standardised returns the sorted names of the columns with a mean near 0 and a standard deviation near 1 over n rows.
func Standardised(columns []ml.Column, n int, row func(int) ml.Row) (names []string) {
	const enough = 5000 // sample size in rows
	values := map[int][]float64{}
	for j, c := range columns {
		if !c.Text && c.Min < 0 && c.Max > 0 {
			values[j] = nil
		}
	}
	for i := 0; i < n && len(values) > 0; i += 1 + n/enough {
		cells := row(i)
		for j := range values {
			if x, ok := cells[j].Number(); ok {
				values[j] = append(values[j], x)
			}
		}
	}
	for j, c := range columns {
		if len(values[j]) < ml.MinRows {
			continue
		}
		if mean, deviation := stat.PopMeanStdDev(values[j], nil); max(math.Abs(mean), math.Abs(deviation-1)) <= standardTolerance {
			names = append(names, c.Name)
		}
	}
	slices.Sort(names)
	return names
}
