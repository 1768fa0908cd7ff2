package table

import (
	"regexp"
	"slices"
	"strings"
	"time"
)

// The layouts by which dates are read say nothing of leading zeros, fractions of a second, or how UTC is written. A model
// that parses dates itself may depend on all three, so this file finds and writes a table's exact spelling.

var (
	layoutNumber = regexp.MustCompile(`\d+`)
	zoneSuffix   = regexp.MustCompile(`:.*(Z|[+-]\d\d:?\d\d| [A-Z]{3,5})$`)
)

// padded gives a leading zero to some elements of a layout: 1 is the month, 2 the day, and 3 the hour.
func padded(layout string, elements ...string) string {
	return layoutNumber.ReplaceAllStringFunc(layout, func(element string) string {
		if slices.Contains(elements, element) {
			return "0" + element
		}
		return element
	})
}

// exactLayouts returns the spellings that a layout can read, the most usual first.
func exactLayouts(layout string) (all []string) {
	for _, zeros := range [][]string{{"1", "2", "3"}, {"1", "2"}, nil} {
		for _, fraction := range []string{"", ".000", ".000000", ".000000000"} {
			exact := strings.Replace(padded(layout, zeros...), ":05", ":05"+fraction, 1)
			all = append(all, exact, strings.Replace(exact, "Z07:00", "-07:00", 1))
		}
	}
	return all
}

// ExactLayout returns the variant of a layout that writes the dates among the cells as they are. If there is none, it
// returns the layout itself.
func ExactLayout(layout string, cells []string) string {
	if IsClock(layout) {
		return layout
	}
	for _, exact := range exactLayouts(layout) {
		differs := func(cell string) bool {
			t, err := time.Parse(layout, cell)
			return err == nil && t.Format(exact) != cell
		}
		if !slices.ContainsFunc(cells, differs) {
			return exact
		}
	}
	return layout
}

// InferDateForm returns the form of a column of dates, with their ExactLayout. It returns the zero Form for any other column,
// and for dates that have several layouts, or leave the order of day and month open.
func InferDateForm(cells []string) Form {
	var e evidence
	for _, cell := range cells {
		e.see(strings.TrimSpace(cell))
	}
	form, _ := e.form()
	if form.Date == "" || IsClock(form.Date) || form.IsOrderGuessed {
		return Form{}
	}
	for _, cell := range cells {
		if _, fits := parseDate(form.Date, cell); fits {
			continue
		}
		if _, isDate := form.days(strings.TrimSpace(cell)); isDate {
			return Form{}
		}
	}
	form.Date = ExactLayout(form.Date, cells)
	return form
}

// withISOZeros pads the ISO 8601 layouts. Caucus reads 2023-3-1, but most other parsers refuse it.
var withISOZeros = strings.NewReplacer("2006-1-2", time.DateOnly, "2006-1", "2006-01")

// FormatDate writes days since 1970 in a layout.
func FormatDate(layout string, days float64) string {
	return Date(days).Format(withISOZeros.Replace(layout))
}

// SpellDate returns a date as a column with this layout has it. cell is the text from which days was read. It is kept if it
// already has the layout, or if both are ISO 8601, and rewriting would lose a part of it.
func SpellDate(layout string, days float64, cell string) string {
	isSameDate := func(text string) bool {
		read, ok := parseDate(layout, text)
		return ok && (IsClock(layout) || Date(read).Equal(Date(days)))
	}
	if isSameDate(cell) {
		return cell
	}
	if !strings.HasPrefix(withISOZeros.Replace(layout), time.DateOnly) {
		return FormatDate(layout, days)
	}
	if !zoneSuffix.MatchString(cell) { // a model with a time zone takes it for local time
		layout = strings.TrimSuffix(strings.TrimSuffix(layout, "Z07:00"), "-07:00")
	}
	written := FormatDate(layout, days)
	isISO := len(cell) >= len(time.DateOnly) && cell[4] == '-'
	isLossy := HasOffset(cell) || strings.Contains(cell, ".") || !isSameDate(written)
	if isISO && isLossy {
		return cell
	}
	return written
}
