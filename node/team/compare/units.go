package compare

import (
	"fmt"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/node/api"
	"caucus/node/input"
)

// Thresholds for detecting that two members measure a column in different units. In the benchmark (docs/development/decisions), they
// detect 43% of the columns multiplied by 2.2, and 87% of those multiplied by 12. Of 386 teams with correct tables, 8 get a
// false warning of any kind.
const (
	minUnitFactor   = 1.9 // smallest factor that may be a unit: a kilogram is 2.2 pounds
	sureUnitFactor  = 9   // two samples of one population in the same unit hardly ever differ by this factor
	hugeUnitFactor  = 70  // nor do two populations by this one
	farTargetFactor = 30  // nor their targets by this one, if the ranges are disjoint
	maxApartShare   = 0.2 // two tables count as similar if at most this share of their columns have distant medians
)

func hasRange(c *ml.Column) bool { return c != nil && !c.Text && c.Max > c.Min }

// isNear reports whether the medians of two columns lie in both ranges, and close to each other.
func isNear(a, b *ml.Column) bool {
	return max(a.Min, b.Min) <= min(a.Typical, b.Typical) && max(a.Typical, b.Typical) <= min(a.Max, b.Max) &&
		math.Abs(a.Typical-b.Typical) <= max(a.Max-a.Min, b.Max-b.Min)/4
}

// isSimilar reports whether two columns have close medians and ranges of similar width.
func isSimilar(a, b *ml.Column) bool {
	wider := (a.Max - a.Min) / (b.Max - b.Min)
	return isNear(a, b) && max(wider, 1/wider) < 1.7
}

// unitFactor returns the conversion factor if two columns look like the same quantity in different units, or 0. It is
// infinite if their cells name different units.
func unitFactor(a, b *ml.Column) float64 {
	if !hasRange(a) || !hasRange(b) || a.Date != "" || b.Date != "" {
		return 0
	}
	if a.Max > b.Max {
		a, b = b, a
	}
	times := b.Typical / a.Typical
	converted := func(times, plus float64) *ml.Column {
		return &ml.Column{Min: times*a.Min + plus, Max: times*a.Max + plus, Typical: times*a.Typical + plus}
	}
	switch {
	case a.Form.Unit != "" && b.Form.Unit != "":
		if !strings.EqualFold(a.Form.Unit, b.Form.Unit) && !isSimilar(a, b) {
			return math.Inf(1)
		}
	case (a.Form.Percent || b.Form.Percent) && times > 50: // 12% and 0.12 are read as the same
	case times >= sureUnitFactor && b.Max-b.Min < minUnitFactor*(a.Max-a.Min): // another unit would also widen the range
	case times >= sureUnitFactor && b.Max > sureUnitFactor/2*a.Max && isNear(converted(times, 0), b):
		return times
	case b.Typical <= a.Max || strings.HasPrefix(ml.ColumnKey(a.Name), "age"): // the ranges overlap, or ages differ as children's and adults' do
	case times >= minUnitFactor && isSimilar(converted(times, 0), b):
		return times
	case a.Max < 50 && isSimilar(converted(1.8, 32), b): // Celsius and Fahrenheit
		return 1.8
	}
	return 0
}

// hasSimilarRows reports whether two tables seem to sample the same population: most shared columns have close medians,
// after allowing for different units.
func hasSimilarRows(own, f *File) bool {
	shared, apart := 0.0, 0.0
	for j := range own.Columns {
		a := &own.Columns[j]
		if b := f.column(a.Name, own); hasRange(a) && hasRange(b) {
			shared++
			if !isNear(a, b) && unitFactor(a, b) == 0 {
				apart++
			}
		}
	}
	return apart <= maxApartShare*shared
}

// otherUnits finds the columns that seem to have a different unit in f than in this node's file, files[0]. It skips a
// column if a third file's median lies between the two, which suggests different populations instead. A factor below
// sureUnitFactor counts only if both files have the same labels and otherwise similar data.
func otherUnits(files []*File, f *File) (found []api.Difference) {
	own := files[0]
	if f.OtherTask != "" || haveOneClassEach(own, f) {
		return nil
	}
	alike := hasSameClasses(own, f) && hasSimilarRows(own, f)
	for j := range own.Columns {
		a, b := &own.Columns[j], f.column(own.Columns[j].Name, own)
		times := unitFactor(a, b)
		if (times >= sureUnitFactor || times > 0 && alike) && !liesBetween(files, a, b) {
			found = append(found, inColumn(api.InUnit, a, b, "If the units differ, convert one table."))
		}
	}
	return found
}

// otherFeatureUnit returns why a feature that f needs surely has another unit than in this node's file, files[0], or "".
func otherFeatureUnit(files []*File, f *File) string {
	own := files[0]
	if haveOneClassEach(own, f) {
		return ""
	}
	for j := range own.Columns {
		a, b := &own.Columns[j], f.column(own.Columns[j].Name, own)
		times := unitFactor(a, b)
		if times < sureUnitFactor || !f.mayRelyOn(b) {
			continue
		}
		isSureIfAlike := areDisjoint(a, b) && !mayBeOneCount(a, b) && hasSimilarTarget(own, f) && hasSimilarRows(own, f)
		if (times >= hugeUnitFactor || isSureIfAlike) && areBothEndsScaled(a, b) && !liesBetween(files, a, b) {
			return fmt.Sprintf(scaleConflict, a.Name, values(b), values(a), unitHint)
		}
	}
	return ""
}

// mayRelyOn reports whether f's model needs a column, or that was not measured.
func (f *File) mayRelyOn(c *ml.Column) bool { return c.Tells == 0 || input.IsKeyFeature(f.Card, *c) }

// mayBeOneCount reports whether two ranges may be the start and a later stretch of one count, as of days or months.
func mayBeOneCount(a, b *ml.Column) bool {
	hasFraction := func(x float64) bool { return x != math.Trunc(x) }
	startsNearZero := min(a.Min, b.Min) <= max(1, min(a.Max, b.Max)/10)
	return startsNearZero && !slices.ContainsFunc([]float64{a.Min, a.Max, b.Min, b.Max}, hasFraction)
}

// hasSimilarTarget reports whether two tables have the same classes, or targets of one size. A kiosk has fewer visitors
// than a market, but also lower sales.
func hasSimilarTarget(own, f *File) bool {
	a, b := own.targetRange(), f.targetRange()
	if hasRange(a) && hasRange(b) {
		return !areDisjoint(a, b)
	}
	return hasSameClasses(own, f)
}

// areDisjoint reports whether two ranges have no value in common. Sizes of towns or firms overlap even if they differ tenfold.
func areDisjoint(a, b *ml.Column) bool { return a.Max < b.Min || b.Max < a.Min }

// areBothEndsScaled reports whether the ends of two ranges differ as their medians do, within a square root. In a skewed
// column, or one with two modes, the medians alone can be far apart.
func areBothEndsScaled(a, b *ml.Column) bool {
	if a.Typical > b.Typical {
		a, b = b, a
	}
	times := b.Typical / a.Typical
	if a.Min == 0 { // only the upper end tells, so it must fit better
		return b.Max/a.Max >= times/2
	}
	return min(b.Min/a.Min, b.Max/a.Max) >= math.Sqrt(times)
}

// haveOneClassEach reports whether each of two files has a single class of its own. Classes can differ widely:
// virginica's petals are ten times as wide as setosa's.
func haveOneClassEach(a, b *File) bool {
	return len(a.Labels) == 1 && len(b.Labels) == 1 && !hasSameClasses(a, b)
}

// liesBetween reports whether a third file's median lies well between the medians of two columns.
func liesBetween(files []*File, own, its *ml.Column) bool {
	low, high := min(own.Typical, its.Typical), max(own.Typical, its.Typical)
	gap := math.Pow(high/low, 0.3)
	return slices.ContainsFunc(files, func(third *File) bool {
		c := third.column(own.Name, files[0])
		return hasRange(c) && c.Typical > low*gap && c.Typical < high/gap
	})
}
