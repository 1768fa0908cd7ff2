package table

import (
	"encoding/csv"
	"io"
	"strconv"
	"strings"
)

// Part returns the next chunk of rows as CSV with a header, and its row count, which is 0 at the end of the file. The chunk
// ends when it reaches the given number of rows or bytes.
func (t *Reader) Part(maxRows, bytes int) (text string, rows int, err error) {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Comma = t.separator
	for w.Write(t.header); rows < maxRows && b.Len() < bytes; rows++ {
		cells, err := t.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return "", rows, err
		}
		if len(cells) == 1 && cells[0] == "" {
			w.Flush()
			b.WriteString(`""`) // an empty line would be skipped
		}
		w.Write(cells)
	}
	w.Flush()
	return b.String(), rows, nil
}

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
