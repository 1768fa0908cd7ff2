package dataset

import (
	"maps"
	"os"
	"slices"

	"caucus/ml"
	"caucus/ml/tablefile"
)

// FormerNames maps the column names that releases up to 0.7.0 read from a file to the present ones, such as "5.1" to
// "column1". Those releases took the first row of some headerless numeric tables for the header. It returns nil if the
// names have not changed, or if path is not a regular file with a table.
func FormerNames(path string, layout tablefile.Layout) map[string]string {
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
	return reader.FormerNames()
}

// presentName returns the column that has a former name in any spelling, or "". Config files keep those names.
func (f *file) presentName(name string) string {
	former := slices.Collect(maps.Keys(f.FormerNames))
	if i := ml.FindName(former, name); i >= 0 {
		return f.FormerNames[former[i]]
	}
	return ""
}
