package tablefile

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"

	"caucus/ml/table"
)

// jsonRows reads JSON Lines: one object in each line. The keys of the first lines are the columns.
type jsonRows struct {
	lines   *textRows
	names   []string
	indexes map[string]int
	ahead   []row
	note    func(format string, a ...any) // nil while the first lines are read
}

// jsonStart also matches objects below comments or a code fence, which would otherwise be split at their commas.
var jsonStart = regexp.MustCompile(`^\s*(\{|\[\s*[{\["\d]|((#|//|\x60{3}).*\n\s*)+\{\s*")`)

var textOrNotANumber = regexp.MustCompile(`"(?:[^"\\]|\\.)*"?|NaN|-?Infinity`)

// StrictJSON makes Python's non-standard JSON valid: NaN becomes null, and Infinity becomes a string.
func StrictJSON(body []byte) []byte {
	if !bytes.Contains(body, []byte("NaN")) && !bytes.Contains(body, []byte("Infinity")) || json.Valid(body) {
		return body
	}
	return textOrNotANumber.ReplaceAllFunc(body, func(found []byte) []byte {
		switch found[0] {
		case '"':
			return found
		case 'N':
			return []byte("null")
		}
		return fmt.Appendf(nil, "%q", found)
	})
}

// openJSON starts reading JSON Lines. It rejects other JSON, including the one long line that pandas writes by default.
func (t *Reader) openJSON(lines *textRows, beginsShort bool) error {
	r := &jsonRows{lines: lines, indexes: map[string]int{}}
	for size := 0; len(r.ahead) < firstRows && size < firstBytes; size += maxRowBytes - lines.left + 16*len(r.names) {
		r.ahead = append(r.ahead, r.read())
	}
	if r.ahead[0].err != nil || !beginsShort && lines.line == 1 {
		return errors.New("this looks like JSON: save the table as CSV, or as JSON Lines with one row in each line")
	}
	r.note = t.note
	t.source, t.ahead, t.layout.Clean = r, []row{{cells: r.names}}, true
	return nil
}

func (r *jsonRows) next() (next row) {
	if len(r.ahead) == 0 {
		return r.read()
	}
	next, r.ahead = r.ahead[0], r.ahead[1:]
	next.cells = append(next.cells, make([]string, len(r.names)-len(next.cells))...)
	return next
}

// read reads one line. In the first lines, a new key becomes a column.
func (r *jsonRows) read() row {
	r.lines.left = maxRowBytes
	line, err := r.lines.readLine()
	for err == nil && !isFilled(line) {
		line, err = r.lines.readLine()
	}
	if err != nil {
		return row{err: err}
	}
	object := StrictJSON([]byte(line))
	d := json.NewDecoder(bytes.NewReader(object))
	if first, _ := d.Token(); first != json.Delim('{') || !json.Valid(object) {
		return row{err: rowError("line %d is not a complete JSON object: JSON Lines needs one object per line", r.lines.line)}
	}
	cells := make([]string, len(r.names))
	for d.More() {
		var value json.RawMessage
		token, _ := d.Token() // cannot fail: the line was validated above
		_ = d.Decode(&value)
		key := token.(string)
		if index, known := r.indexes[key]; known {
			cells[index] = jsonCell(value)
		} else if r.note == nil {
			r.indexes[key], r.names, cells = len(cells), append(r.names, key), append(cells, jsonCell(value))
		} else {
			r.note("Skipped (a key that the first lines lack): %.60q.", key)
		}
	}
	return row{cells: cells, line: r.lines.line}
}

// jsonCell writes a value as pandas writes it into a CSV file. Numbers, lists and objects stay as they are.
func jsonCell(value json.RawMessage) string {
	var v table.Value
	if strings.ContainsRune(`"tfn`, rune(value[0])) && v.UnmarshalJSON(value) == nil {
		return v.String()
	}
	return string(value)
}
