package parquetfile

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A period writes the ordinal of a pandas Period as pandas writes it into a CSV file. Ordinals count from 1970.
type period func(ordinal int64) string

var weekdays = []string{"SUN", "MON", "TUE", "WED", "THU", "FRI", "SAT"}

// frequencyOf returns the frequency of a field's periods, such as M or W-SUN, or "" if it has another type.
func frequencyOf(field arrowField) string {
	var parameters struct{ Freq string }
	if field.extension[0] != "pandas.period" || json.Unmarshal([]byte(field.extension[1]), &parameters) != nil {
		return ""
	}
	return parameters.Freq
}

// periodOf returns the period of a field, or nil if it has another type.
func periodOf(field arrowField) period {
	unit, anchor, _ := strings.Cut(strings.TrimLeft(frequencyOf(field), "0123456789"), "-") // 2M counts months, too

	// The second names are those before pandas 2.2.
	switch unit {
	case "Y", "A":
		return func(n int64) string { return fmt.Sprint(1970 + n) }
	case "Q":
		return func(n int64) string { return fmt.Sprintf("%dQ%d", (4*1970+n)/4, (4*1970+n)%4+1) }
	case "M":
		return func(n int64) string { return time.Unix(0, 0).UTC().AddDate(0, int(n), 0).Format("2006-01") }
	case "W":
		firstEnd := int64(max(0, slices.Index(weekdays, anchor)) - 4) // 1970 began on a Thursday
		return func(n int64) string { return day(firstEnd+7*n-6) + "/" + day(firstEnd+7*n) }
	case "B":
		return businessDay
	case "D":
		return day
	case "h", "H":
		return clockPeriod(time.Hour, "2006-01-02 15:04")
	case "min", "T":
		return clockPeriod(time.Minute, "2006-01-02 15:04")
	case "s", "S":
		return clockPeriod(time.Second, time.DateTime)
	case "ms", "L":
		return clockPeriod(time.Millisecond, time.DateTime+".000")
	case "us", "U":
		return clockPeriod(time.Microsecond, time.DateTime+".000000")
	case "ns", "N":
		return clockPeriod(time.Nanosecond, time.DateTime+".000000000")
	}
	return nil
}

func day(n int64) string { return time.Unix(n*24*60*60, 0).UTC().Format(time.DateOnly) }

func businessDay(n int64) string {
	const monday = -3 // the last one of 1969
	weekday := ((n-monday)%5 + 5) % 5
	weeks := (n - monday - weekday) / 5
	return day(monday + 7*weeks + weekday)
}

func clockPeriod(unit time.Duration, layout string) period {
	perDay := int64(24 * time.Hour / unit) // a time.Duration has only 292 years
	return func(n int64) string {
		midnight := time.Unix(n/perDay*24*60*60, 0).UTC()
		return midnight.Add(time.Duration(n%perDay) * unit).Format(layout)
	}
}
