package table

import "time"

// The layouts in which pandas writes timestamps into a CSV file.
const (
	naiveLayout = "2006-01-02 15:04:05.999999999"
	zonedLayout = naiveLayout + "-07:00"
)

// timeZone returns the zone that Arrow names, such as Europe/Oslo or +05:30. For one that this machine does not know, it
// returns UTC: the timestamps then still denote the right instant.
func timeZone(name string) *time.Location {
	if t, err := time.Parse("-07:00", name); err == nil {
		_, offset := t.Zone()
		return time.FixedZone(name, offset)
	}
	if zone, err := time.LoadLocation(name); err == nil {
		return zone
	}
	return time.UTC
}

// timestamp formats the time that is ticks units after 1970. zone is nil for a time without a zone.
func timestamp(ticks int64, unit time.Duration, zone *time.Location) string {
	perSecond := int64(time.Second / unit)
	t := time.Unix(ticks/perSecond, ticks%perSecond*int64(unit)).UTC()
	switch {
	case zone == nil && t.Nanosecond() == 0, t.Year() <= 1, t.Year() >= 9999:
		return isoDate(time.Unix(ticks/perSecond, 0).UTC(), false)
	case zone == nil:
		return t.Format(naiveLayout)
	}
	if _, offset := t.In(zone).Zone(); offset%60 == 0 { // the layout cannot express the seconds of historical offsets
		t = t.In(zone)
	}
	return t.Format(zonedLayout)
}

// utcSeconds rewrites a result of timestamp in UTC and whole seconds, without an offset. Stored row hashes are made from this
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
	return isoDate(time.Unix(seconds, 0).UTC(), false)
}

// isTimestamp reports whether a column has the timestamps of a Parquet file.
func (t *Reader) isTimestamp(column int) bool {
	rows, ok := t.source.(*parquetRows)
	return ok && rows.timestamps[column]
}

// IsParquet reports whether the table is a Parquet file, or a folder of them.
func (t *Reader) IsParquet() bool {
	_, ok := t.source.(*parquetRows)
	return ok
}

// NextInUTC is like Next, but has Parquet timestamps in UTC and whole seconds, as releases before 0.8.0 read them.
func (t *Reader) NextInUTC() ([]string, error) {
	cells, err := t.Next()
	for i, cell := range cells {
		if t.isTimestamp(i) {
			cells[i] = utcSeconds(cell)
		}
	}
	return cells, err
}
