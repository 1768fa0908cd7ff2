package ml

import (
	"math"
	"regexp"
	"strings"
	"time"
)

// A Period is a date that a table spreads over two columns: a year, and its month, week or quarter.
type Period struct {
	Name       string // for example "year and month"
	Year, Part int    // the indexes of the two columns

	unit periodUnit
}

// A periodUnit is a month, a week or a quarter.
type periodUnit struct {
	name   *regexp.Regexp // finds the unit in the name of a column
	inYear float64
}

var (
	yearName    = regexp.MustCompile(`year|yr|jahr|année|annee|año|anio|anno|ano`)
	birthName   = regexp.MustCompile(`birth|born|dob|geburt`)
	periodUnits = []periodUnit{
		{regexp.MustCompile(`month(ofyear|name|num(ber)?)?|mnth|monat|mois|mese?|mês|mon?`), 12},
		{regexp.MustCompile(`week(ofyear|num(ber)?)?|woche|kw`), 53},
		{regexp.MustCompile(`quarter|qtr|quartal`), 4},
	}
)

// IsBirthday reports whether a column's name means a date of birth, which does not say when a row was recorded.
func IsBirthday(column string) bool { return birthName.MatchString(ColumnKey(column)) }

// FindPeriod looks for two columns whose names differ only in the unit, such as year and month, or YrSold and MoSold.
// Birthdays do not count, and neither do durations such as 3 years and 0 months.
func FindPeriod(columns []Column) (Period, bool) {
	for y, year := range columns {
		key := ColumnKey(year.Name)
		at := yearName.FindStringIndex(key)
		if at == nil || year.Text || year.Date != "" || year.Min < 0 || year.Max > 2200 || birthName.MatchString(key) {
			continue
		}
		for _, unit := range periodUnits {
			for p, part := range columns {
				rest, hasPrefix := strings.CutPrefix(ColumnKey(part.Name), key[:at[0]])
				rest, hasSuffix := strings.CutSuffix(rest, key[at[1]:])
				if hasPrefix && hasSuffix && rest != "" && unit.name.FindString(rest) == rest && unit.fits(part) {
					return Period{Name: year.Name + " and " + part.Name, Year: y, Part: p, unit: unit}, true
				}
			}
		}
	}
	return Period{}, false
}

// fits reports whether c's values suit the unit, such as 1 to 12 or "March" for months.
func (u periodUnit) fits(c Column) bool {
	if c.Text {
		return len(c.Values) > 0 && !math.IsNaN(u.number(Text(c.Values[0])))
	}
	return c.Date == "" && c.Min >= 1 && c.Max <= u.inYear
}

// number parses 3, "March" or "Q3". It returns NaN for anything else.
func (u periodUnit) number(v Value) float64 {
	word := strings.ToLower(v.String())
	for month := time.January; u.inYear == 12 && len(word) >= 3 && month <= time.December; month++ {
		if strings.HasPrefix(strings.ToLower(month.String()), word) {
			return float64(month)
		}
	}
	if x, ok := ReadNumber(strings.TrimLeft(word, "qwm")); ok && x >= 1 && x <= u.inYear {
		return x
	}
	return math.NaN()
}

// Day returns roughly when a period begins, in days since 1970, or NaN if one of the two values is unknown.
func (p Period) Day(year, part Value) float64 {
	y, ok := ReadNumber(year.String())
	if !ok {
		return math.NaN()
	}
	return math.Round(365.25 * (y - 1970 + (p.unit.number(part)-1)/p.unit.inYear))
}
