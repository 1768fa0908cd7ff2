package table

import (
	"math"
	"slices"
	"strings"
	"time"
)

// layouts lists the supported date and time layouts. A month-first layout precedes its day-first counterpart.
var layouts = func() []string {
	var all []string
	for _, date := range []string{
		"2006-1-2", "2006/1/2", "2006.1.2", "2.1.2006", "1/2/2006", "2/1/2006", "1-2-2006", "2-1-2006",
		"2.1.06", "1/2/06", "2/1/06", "1-2-06", "2-1-06",
		"Jan 2, 2006", "January 2, 2006", "Jan 2 2006", "2 Jan 2006", "2 January 2006", "2-Jan-2006", "2-Jan-06", "2Jan2006", "2Jan06",
		"Mon, 2 Jan 2006", "Mon, Jan 2, 2006", "Monday, January 2, 2006", "Monday, 2 January 2006",
	} {
		for _, clock := range []string{
			"", " 15:04", " 15:04:05", " 3:04 PM", " 3:04:05 PM", " 3:04PM", ", 15:04", ", 3:04 PM", ", 3:04:05 PM",
			"T15:04", "T15:04:05", "T15:04:05Z07:00", " 15:04:05Z07:00", " 15:04:05 -0700", " 15:04:05 MST",
		} {
			all = append(all, date+clock)
		}
	}
	return append(all, "2006-1", "2006/1", "1/2006", "Jan 2006", "January 2006", "Jan-2006", "Jan-06", "2006-Jan",
		"15:04", "15:04:05", "3:04 PM", "3:04:05 PM", "3:04PM")
}()

const secondsOfDay = 24 * 60 * 60

// parseDate returns the days since 1 January 1970, or the part of a day if there is only a time.
func parseDate(layout, s string) (days float64, ok bool) {
	if strings.Contains(layout, ":") != strings.Contains(s, ":") { // rules out most layouts; time.Parse is slow to fail
		return 0, false
	}
	if strings.HasSuffix(s, "m") { // the layouts need AM and PM in upper case
		s = strings.ToUpper(s)
	}
	t, err := time.Parse(layout, s)
	if err != nil {
		return 0, false
	}
	if t.Year() == 0 {
		return t.Sub(time.Date(0, 1, 1, 0, 0, 0, 0, time.UTC)).Hours() / 24, true
	}
	return float64(t.Unix()) / secondsOfDay, true
}

// HasOffset reports whether a timestamp ends in a UTC offset other than zero, such as +09:00 or -0500.
func HasOffset(timestamp string) bool {
	timestamp = strings.TrimSpace(timestamp)
	sign := strings.LastIndexAny(timestamp, "+-")
	return sign > 0 && strings.Contains(timestamp[:sign], ":") && strings.Trim(timestamp[sign+1:], "0:") != ""
}

// ISODate writes a date as in 2006-01-02, with its time if it has one.
func ISODate(t time.Time, onlyTime bool) string {
	switch {
	case onlyTime:
		return t.Format(time.TimeOnly)
	case t.Equal(t.Truncate(24 * time.Hour)):
		return t.Format(time.DateOnly)
	}
	return t.Format(time.DateTime)
}

// IsClock reports whether a layout has a time of day, and no date.
func IsClock(layout string) bool { return beginsWith(layout, "3:0", "15:") }

// DateWord returns the noun for a cell with this layout, for messages: a time if it has only a time of day, else a date.
func DateWord(layout string) string {
	if IsClock(layout) {
		return "time"
	}
	return "date"
}

// isMonthFirst and isDayFirst classify the ambiguous layouts, such as 1/2/2006 and 2/1/2006.
func isMonthFirst(layout string) bool { return beginsWith(layout, "1/2", "1-2", "01/", "01-") }

func isDayFirst(layout string) bool {
	return beginsWith(layout, "2/1", "2-1", "2.1", "02/", "02-", "02.")
}

func beginsWith(layout string, order ...string) bool {
	return len(layout) >= 3 && slices.Contains(order, layout[:3]) // check the length: layout may come from another node
}

// dayFirstLayouts is layouts with the month-first entries moved to the end.
var dayFirstLayouts = slices.Concat(
	slices.DeleteFunc(slices.Clone(layouts), isMonthFirst),
	slices.DeleteFunc(slices.Clone(layouts), func(l string) bool { return !isMonthFirst(l) }))

// days parses a date as days since 1970. It tries the column's layout and then all others, preferring the column's order of
// day and month.
func (f Form) days(s string) (days float64, ok bool) {
	if len(s) > 40 || !strings.ContainsAny(s, digits) {
		return 0, false
	}
	if days, ok = parseDate(f.Date, s); !ok {
		others := layouts
		if isDayFirst(f.Date) {
			others = dayFirstLayouts
		}
		for i := 0; i < len(others) && !ok; i++ {
			days, ok = parseDate(others[i], s)
		}
	}
	if f.Past && days > today() {
		days = float64(Date(days).AddDate(-100, 0, 0).Unix()) / secondsOfDay
	}
	return days, ok
}

// IsDate reports whether s is a date or a time, however it is written.
func IsDate(s string) bool {
	if _, _, plain := isPlain(s, '.'); plain || !StartsWithNumber(s) {
		return false
	}
	_, ok := Form{Date: layouts[0]}.days(s)
	return ok
}

func today() float64 { return float64(time.Now().Unix()) / secondsOfDay }

// Date converts days since 1 January 1970 to a time in UTC.
func Date(days float64) time.Time { return time.Unix(int64(math.Round(days*secondsOfDay)), 0).UTC() }
