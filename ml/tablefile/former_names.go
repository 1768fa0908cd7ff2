package tablefile

import (
	"slices"
	"strconv"
)

// FormerNames maps the column names that releases up to 0.7.0 read from this file to the present ones. It returns nil
// unless those releases decided differently whether the first line is a header.
func (t *Reader) FormerNames() map[string]string {
	if t.formerHeader == nil {
		return nil
	}
	var former Reader
	former.setNames(t.formerHeader, nil)
	names := map[string]string{}
	for i := range min(len(former.names), len(t.names)) {
		names[former.names[i]] = t.names[i]
	}
	return names
}

// formerHeader returns the header that releases up to 0.7.0 made of a first line, or nil if they agree with isHeader.
func formerHeader(first []string, columns []columnSample, isHeader bool) []string {
	switch wasHeader := areNames(first, columns, wereNumericNames); {
	case wasHeader == isHeader:
		return nil
	case wasHeader:
		return slices.Clone(first)
	}
	return make([]string, len(first)) // unnamed columns are named by position
}

// wereNumericNames is areNumericNames as of release 0.7.0. It describes stored files, so it must not change.
func wereNumericNames(names []string, _ bool) bool {
	isYear := func(n int) bool { return n >= 1800 && n <= 2100 }
	last := -1
	for _, name := range names {
		n, err := strconv.Atoi(name)
		if err != nil {
			continue
		}
		canStart := n <= 1 || isYear(n)
		isLaterYear := isYear(last) && isYear(n) && n > last
		if last < 0 && !canStart {
			return false
		}
		if last >= 0 && n != last+1 && !isLaterYear {
			return false
		}
		last = n
	}
	return last > 0
}
