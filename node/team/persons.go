package team

import (
	"context"
	"slices"

	"caucus/ml"
	"caucus/node/queue"
)

// withoutPersons blanks the features that identify persons, unless this node's owner asks. A model that was trained
// elsewhere, or by an earlier release, may have memorised each person's target.
func (p *Profile) withoutPersons(ctx context.Context, rows []ml.Row) []ml.Row {
	if p.personal == nil || queue.IsOwner(ctx) {
		return rows
	}
	return blanks{indexes: p.personal}.apply(rows)
}

// personalFeatures returns the indexes of the features that identify persons. The card of an earlier release does not
// name them, but has their values.
func (c *Card) personalFeatures() (indexes []int) {
	names := slices.Concat(c.Identifying, c.PersonNames())
	for j, column := range c.Columns {
		if slices.Contains(names, column.Name) {
			indexes = append(indexes, j)
		}
	}
	return indexes
}

// TakesPersons reports whether a member's model has a feature that identifies persons.
func (v *View) TakesPersons() bool {
	return slices.ContainsFunc(v.Members, func(m *Member) bool { return m.Profile != nil && m.personal != nil })
}
