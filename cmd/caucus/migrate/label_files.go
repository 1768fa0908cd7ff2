package migrate

import (
	"bytes"
	"encoding/json"
	"slices"

	"caucus/ml"
	"caucus/node/addon/labels"
)

// labelFiles have one labelled row on each line: an unfinished undo point, the undo point, and the node's rows.
var labelFiles = []string{"labels-staged.jsonl", "labels-before.jsonl", "labels.jsonl"}

// idColumn keeps labelled rows with equal features apart.
const idColumn = "(which of equal rows)"

// A labelledRow is a line of labelFiles.
type labelledRow struct {
	Features  map[string]ml.Value `json:"features"`
	Label     string              `json:"label"`
	Originals map[string]string   `json:"originals,omitempty"`
	Scope     string              `json:"scope,omitempty"`
}

func (r labelledRow) row() labels.Row { return labels.Row{Features: r.Features, Label: r.Label} }

func (r labelledRow) hasID() bool { return !r.Features[idColumn].IsUnknown() }

// editLabels lets edit change the rows of each file in place, and writes the files for which it returns true. Damaged
// lines stay as they are.
func (f *folder) editLabels(edit func(rows []labelledRow) (isChanged bool)) {
	for _, file := range labelFiles {
		text, _ := f.read(file)
		lines := slices.Collect(bytes.Lines(text))
		var rows []labelledRow
		var lineOfRow []int
		for i, line := range lines {
			var row labelledRow
			if json.Unmarshal(line, &row) == nil && row.Label != "" {
				rows = append(rows, row)
				lineOfRow = append(lineOfRow, i)
			}
		}
		if !edit(rows) {
			continue
		}
		for i, row := range rows {
			lines[lineOfRow[i]] = append(encode(row), '\n')
		}
		f.write(file, bytes.Join(lines, nil))
	}
}
