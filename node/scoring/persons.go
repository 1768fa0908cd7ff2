package scoring

import (
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/ml/table"
	"caucus/node/question"
	"caucus/node/scoring/validation"
)

// filePersons groups the rows of a test file by the person column of this node's table (--person).
type filePersons struct {
	table       *dataset.Dataset // may be nil
	numbers     map[string]int   // by id, from 1 in order of appearance
	scored      int              // the highest number in earlier batches; only that person's rows can continue
	isUngrouped bool             // some row could not join the other rows of its person
}

// setCases gives the rows of one person the same Case. rows are those of the chunk.
func (p *filePersons) setCases(chunk *question.Chunk, rows []validation.Row) {
	if p.table == nil || !p.table.StatesPersons {
		return
	}
	column := chunk.Find(p.table.PersonColumn)
	if column < 0 || p.table.PersonColumn == "" {
		p.isUngrouped = true
		return
	}
	for k := range rows {
		id := rowmatch.NormalID(table.Spell(chunk.Cells[k][column]))
		if id == "" {
			p.isUngrouped = true
			continue
		}
		if p.numbers[id] == 0 {
			p.numbers[id] = len(p.numbers) + 1
		}
		p.isUngrouped = p.isUngrouped || p.numbers[id] < p.scored
		rows[k].Case = p.table.Len() + p.numbers[id] // lower cases are those of the table
	}
}

// endBatch records that all rows so far have been scored.
func (p *filePersons) endBatch() { p.scored = len(p.numbers) }
