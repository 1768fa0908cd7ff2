package split

import (
	"bytes"
	"encoding/csv"
	"regexp"
	"strconv"
	"unicode"

	"caucus/ml/dataset"
	"caucus/ml/table"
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
				row[j] = "'" + cell
				escaped = cell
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

// Plain returns the rows as CSV that other programs parse to the same values as a node: numbers have no units, and missing
// values are empty. Labels and dates are unchanged. textColumns has the indices of the columns that are not numbers.
func (t *HandOut) Plain() (rows []byte, textColumns []int, err error) {
	lines, err := csv.NewReader(bytes.NewReader(t.CSV)).ReadAll()
	if err != nil || len(lines) == 0 {
		return t.CSV, nil, err
	}
	s := newTextTable(lines[0], lines[0])
	for _, cells := range lines[1:] {
		s.add(cells...)
	}
	forms, err := s.forms(',')
	if err != nil || len(forms) != len(s.header) {
		return t.CSV, nil, err
	}
	for j, form := range forms {
		hasLabels := s.header[j] == t.Target && t.As == dataset.Classification
		if hasLabels || form.Text || form.Date != "" {
			textColumns = append(textColumns, j)
		}
		if hasLabels {
			continue
		}
		s.rewrite(j, func(_ int, cell string) string { return plainCell(form, cell) })
	}
	return s.text(','), textColumns, nil
}

func plainCell(form table.Form, cell string) string {
	value := form.Read(cell)
	x, isNumber := value.Number()
	asTyped, _ := strconv.ParseFloat(cell, 64)
	isPlain := isNumber && x == asTyped && x != 0
	switch {
	case value.IsUnknown():
		return ""
	case form.Text || form.Date != "" || isPlain: // keep the text: as a float, a long id would lose digits
		return cell
	case isNumber:
		return value.String()
	}
	return "" // unparsable text in a numeric column, such as "about 5"
}
