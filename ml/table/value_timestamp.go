package table

import "time"

// The layouts in which pandas writes timestamps into a CSV file.
const (
	naiveLayout = "2006-01-02 15:04:05.999999999"
	zonedLayout = naiveLayout + "-07:00"
)

// Timestamp formats the time that is ticks units after 1970. zone is nil for a time without a zone.
func Timestamp(ticks int64, unit time.Duration, zone *time.Location) string {
	perSecond := int64(time.Second / unit)
	t := time.Unix(ticks/perSecond, ticks%perSecond*int64(unit)).UTC()
	switch {
	case zone == nil && t.Nanosecond() == 0, t.Year() <= 1, t.Year() >= 9999:
		return ISODate(time.Unix(ticks/perSecond, 0).UTC(), false)
	case zone == nil:
		return t.Format(naiveLayout)
	}
	if _, offset := t.In(zone).Zone(); offset%60 == 0 { // the layout cannot express the seconds of historical offsets
		t = t.In(zone)
	}
	return t.Format(zonedLayout)
}

// utcSeconds rewrites a result of Timestamp in UTC and whole seconds, without an offset. Stored row hashes are made from this
// spelling, so it must not change.
func utcSeconds(cell string) string {
	if len(cell) <= len(time.DateTime) {
		return cell
	}
	t, err := time.Parse(zonedLayout, cell)
	if err != nil {
		t, err = time.Parse(naiveLayout, cell)
	}
	if err != nil {
		return cell
	}
	seconds := t.Unix()
	if seconds < 0 && t.Nanosecond() > 0 { // round towards 1970
		seconds++
	}
	return ISODate(time.Unix(seconds, 0).UTC(), false)
}
