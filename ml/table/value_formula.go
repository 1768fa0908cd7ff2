package table

import (
	"strconv"
	"strings"
)

// LooksLikeFormula reports whether s begins like a spreadsheet formula.
func LooksLikeFormula(s string) bool { return len(s) > 1 && strings.ContainsRune("=+-@", rune(s[0])) }

// EscapeFormula keeps a spreadsheet from reading a name or a label as a formula.
func EscapeFormula(s string) string {
	if LooksLikeFormula(s) {
		if _, err := strconv.ParseFloat(s, 64); err != nil {
			return "'" + s
		}
	}
	return s
}

// UnescapeFormula removes the ' that EscapeFormula, or another program, has put before a cell that looks like a formula.
func UnescapeFormula(cell string) string {
	if strings.HasPrefix(cell, "'") && LooksLikeFormula(cell[1:]) {
		return cell[1:]
	}
	return cell
}
