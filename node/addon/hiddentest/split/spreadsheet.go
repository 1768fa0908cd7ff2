package split

import (
	"bytes"
	"encoding/csv"
	"regexp"
	"unicode"
)

// formula matches cells that a spreadsheet could execute. Harmless cells such as "-5 kg" and "- (none)" must not match.
var formula = regexp.MustCompile(`(?s)^=.|^[-+@].*(\w\s*\(|\|)`)

// ForSpreadsheet returns the table as CSV with its formulas escaped, and one such cell as an example. Non-ASCII text gets
// the byte order mark that Excel needs.
func (t *HandOut) ForSpreadsheet() (file []byte, escaped string, err error) {
	rows, err := csv.NewReader(bytes.NewReader(t.CSV)).ReadAll()
	if err != nil {
		return nil, "", err
	}
	for _, row := range rows {
		for j, cell := range row {
			if formula.MatchString(cell) {
				row[j], escaped = "'"+cell, cell
			}
		}
	}
	var text bytes.Buffer
	if bytes.ContainsFunc(t.CSV, func(r rune) bool { return r > unicode.MaxASCII }) {
		text.WriteString("\ufeff")
	}
	err = csv.NewWriter(&text).WriteAll(rows)
	return text.Bytes(), escaped, err
}
