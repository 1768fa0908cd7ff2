package table

import (
	"strconv"
	"strings"
)

// A Notation is a format for a number that is written in several parts, such as 2h 50m or 5'10".
type Notation string

const (
	minutes Notation = "minutes" // 2h 50m
	inches  Notation = "inches"  // 5'10"
	degrees Notation = "degrees" // 37.89S
	ranges  Notation = "ranges"  // 882 - 1002, read as the midpoint
)

var notations = [...]Notation{minutes, inches, degrees, ranges}

// sizes gives each unit's multiplier: in the notation minutes, "h" is 60. Units are spelt as unitKey returns them.
var sizes = map[Notation]map[string]float64{
	minutes: {"d": 1440, "day": 1440, "h": 60, "hr": 60, "hour": 60, "m": 1, "min": 1, "minute": 1, "s": 1. / 60, "sec": 1. / 60, "second": 1. / 60},
	inches:  {"'": 12, "’": 12, "′": 12, "ft": 12, "feet": 12, `"`: 1, "''": 1, "”": 1, "″": 1, "in": 1},
	degrees: {"n": 1, "e": 1, "s": -1, "w": -1},
}

// read parses a cell in notation n. It returns false for a plain number.
func (n Notation) read(cell string) (sum float64, ok bool) {
	if n == "" || len(cell) > 40 || !strings.ContainsAny(cell[:min(len(cell), 4)], digits) {
		return 0, false
	}
	if n == ranges {
		return midpoint(cell)
	}
	for last := 0.0; cell != ""; {
		rest := strings.TrimLeft(cell, digits+".,")
		end := strings.IndexAny(rest, digits)
		if end < 0 {
			end = len(rest)
		}
		size := sizes[n][unitKey(strings.Trim(rest[:end], " ,°"))]
		if rest == "" && (last == 12 || last == 60) { // the last unit may be omitted, as in 5'10 and 2h50
			size = 1
		}
		if size == 0 || last != 0 && size >= last {
			return 0, false
		}
		x, err := strconv.ParseFloat(strings.Replace(cell[:len(cell)-len(rest)], ",", ".", 1), 64)
		if err != nil {
			return 0, false
		}
		sum, last, cell = sum+x*size, size, rest[end:]
	}
	return sum, true
}

func midpoint(cell string) (float64, bool) {
	for _, dash := range []string{"-", "–", " to "} {
		if from, to, ok := strings.Cut(cell, dash); ok {
			low, isLow := Form{}.Number(strings.TrimSpace(from))
			high, isHigh := Form{}.Number(strings.TrimSpace(to))
			return (low + high) / 2, isLow && isHigh && low < high
		}
	}
	return 0, false
}
