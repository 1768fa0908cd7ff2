package scoring

import (
	"caucus/ml/dataset"
	"caucus/ml/table"
	"caucus/node/input"
	"caucus/node/note"
	"caucus/node/scoring/validation"
)

// personGroups groups labelled rows, or those of a test file, by the person column of this node's table.
type personGroups struct {
	table       *dataset.Dataset // may be nil
	numbers     map[string]int   // by id, from 1 in order of appearance
	isUngrouped bool             // some row has no id
	known       int              // the number of new rows with a target whose id is also in the table
}

// setCase gives row the Case of its person. cell returns the row's text in one of the columns.
func (p *personGroups) setCase(row *validation.Row, columns input.Names, cell func(column int) string) {
	if p.table == nil || p.table.Persons == nil {
		return
	}
	var id string
	name := p.table.PersonsFrom()
	if column := columns.Find(name); column >= 0 && name != "" {
		id = p.table.PersonID(cell(column))
	}
	if id == "" {
		p.isUngrouped = true
		return
	}
	isNew := row.TableRow < 0 && !row.Votes[0].Origin.MayBeTrainingRow()
	if isNew && row.Target != "" && p.table.HasPerson(id) {
		p.known++
	}
	if p.numbers[id] == 0 {
		p.numbers[id] = len(p.numbers) + 1
	}
	row.Case = p.table.Len() + p.numbers[id] // lower cases are those of the table
}

// notes returns the caveats about the persons so far. ungrouped is the note for rows that could not be grouped.
func (p *personGroups) notes(ungrouped *note.Kind) (notes note.List) {
	if p.isUngrouped {
		notes = append(notes, ungrouped.With("column", p.table.PersonsFrom()))
	}
	if p.known > 0 {
		notes = append(notes, note.KnownPersons.With("rows", p.known, "column", p.table.PersonsFrom()))
	}
	return notes
}

// cellOf returns a stored value as it stood in its file. The parsed number would merge ids of over 15 digits.
func cellOf(v table.Value) string {
	if v.HasOriginal() && !v.IsUnknown() {
		return v.Original()
	}
	return table.FormatRaw(v)
}
