package tablefile

import (
	"time"

	"caucus/ml/table"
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

// isTimestamp reports whether a column has the timestamps of a Parquet file.
func (t *Reader) isTimestamp(column int) bool {
	rows, ok := t.source.(*parquetRows)
	return ok && rows.columns[column].isTimestamp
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
			cells[i] = t.Normalize(i, cell)
		}
	}
	return cells, err
}

// Normalize returns a cell of the given column in the spelling that row hashes are made from: without spaces around it, and
// a Parquet timestamp in UTC.
func (t *Reader) Normalize(column int, cell string) string {
	return table.Normalize(cell, t.isTimestamp(column))
}
