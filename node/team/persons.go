package team

import (
	"context"
	"slices"

	"caucus/cluster/identity"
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

// withoutUnprovenPersons blanks the features that identify persons in a teammate's request. A teammate who proves to have
// every cell of this node's table knows each person's target already, so the columns of that table stay. A model may
// need them, as for the title in a passenger's name.
func (t *Team) withoutUnprovenPersons(own *Profile, from identity.ID, q voteRequest) []ml.Row {
	if own.personal == nil {
		return q.rows
	}
	hidden := own.personal
	if table := t.tableHashes(); table.Accepts(q.proof, from, false) {
		isProven := func(j int) bool { return slices.Contains(table.Persons, own.Columns[j].Name) }
		hidden = slices.DeleteFunc(slices.Clone(hidden), isProven)
	}
	return blanks{indexes: hidden}.apply(q.rows)
}

// proofFor returns this node's proof of its table, or nil if that member has another table.
func (t *Team) proofFor(id identity.ID) []byte {
	v := t.CurrentView()
	if m := v.Member(id); m == nil || m.Match != SameCells {
		return nil
	}
	return t.tableHashes().Proof(v.Self.ID, false)
}

func (t *Team) tableHashes() TableHashes {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.table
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
