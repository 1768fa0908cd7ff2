package team

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/queue"
)

// withoutPersons returns rows for this node's own model, without the features that identify persons, unless the owner
// asks. A model that was trained elsewhere may have memorised each person's target.
func (p *Profile) withoutPersons(ctx context.Context, rows []ml.Row) []ml.Row {
	if p.Persons.Features == nil || queue.IsOwner(ctx) {
		return rows
	}
	var b blanks
	for j, c := range p.Columns {
		if slices.Contains(p.Persons.Features, c.Name) {
			b.indexes = append(b.indexes, j)
		}
	}
	return b.apply(rows)
}
