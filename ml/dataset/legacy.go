package dataset

import (
	"maps"
	"os"
	"slices"

	"caucus/ml"
	"caucus/ml/tablefile"
)

// LegacyNames maps the column names that releases up to 0.7.0 read from a file to the present ones, such as "5.1" to
// "column1". Those releases took the first row of some headerless numeric tables for the header. It returns nil if the
// names have not changed, or if path is not a regular file with a table.
func LegacyNames(path string, layout tablefile.Layout) map[string]string {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() { // a pipe can be read only once
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	reader, err := tablefile.Open(file, layout)
	if err != nil {
		return nil
	}
	return reader.LegacyNames()
}

// presentName returns the column that releases up to 0.7.0 found under a name in any spelling, or "".
func (f *file) presentName(name string) string {
	legacy := slices.Collect(maps.Keys(f.LegacyNames))
	if i := ml.FindName(legacy, name); i >= 0 {
		return f.LegacyNames[legacy[i]]
	}
	return ""
}
