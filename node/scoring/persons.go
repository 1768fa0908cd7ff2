package scoring

import (
	"caucus/ml/dataset"
	"caucus/node/question"
	"caucus/node/scoring/validation"
)

// personGroups groups labelled rows, or those of a test file, by the person column of this node's table.
type personGroups struct {
	table       *dataset.Dataset // may be nil
	numbers     map[string]int   // by id, from 1 in order of appearance
	scored      int              // the highest number in earlier batches; only that person's rows can continue
	isUngrouped bool             // some row could not join the other rows of its person
}

// setCase gives row the Case of its person. cell returns the row's text in one of the columns.
func (p *personGroups) setCase(row *validation.Row, columns question.Names, cell func(column int) string) {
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
	if p.numbers[id] == 0 {
		p.numbers[id] = len(p.numbers) + 1
	}
	p.isUngrouped = p.isUngrouped || p.numbers[id] < p.scored
	row.Case = p.table.Len() + p.numbers[id] // lower cases are those of the table
}

// endBatch records that all rows so far have been scored.
func (p *personGroups) endBatch() { p.scored = len(p.numbers) }
