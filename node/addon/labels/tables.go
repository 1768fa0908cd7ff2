package labels

import (
	"cmp"
	"fmt"
	"slices"

	"caucus/cluster/state"
	"caucus/ml"
)

// tablesFile lists the tables for which rows were labelled, the last used one first. Many targets are called "class", and
// some have no name, so a target alone does not tell which rows belong together.
const tablesFile state.File[[]knownTable] = "labels-tables.json"

// A knownTable is what a node has predicted, and from which features. Either may be unknown.
type knownTable struct {
	Name    string   `json:"name"` // marks its rows in labelsFile
	Target  string   `json:"target,omitempty"`
	Columns []string `json:"columns,omitempty"` // all that it has had
	Width   int      `json:"width,omitempty"`   // the last number of features, which may have no names
}

// likeness returns which share of the narrower table's columns the other has too, or 0 for another target.
func (t knownTable) likeness(other knownTable) float64 {
	const possible = 0.51 // enough, but less than any match by names
	switch {
	case t.Target != "" && other.Target != "" && t.Target != other.Target:
		return 0
	case len(t.Columns) > 0 && len(other.Columns) > 0:
		common := len(other.Columns) - len(namesNotIn(t.Columns, other.Columns))
		return float64(common) / float64(min(len(t.Columns), len(other.Columns)))
	case t.Width == 0 || other.Width == 0 || t.Width == other.Width:
		return possible
	}
	return 0
}

func namesNotIn(known, names []string) []string {
	find := ml.NameFinder(known)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return find(name) >= 0 })
}

// withPresentTable returns tables with now at the front. If that shares over half of its columns with one of them, the
// two are merged.
func withPresentTable(tables []knownTable, now knownTable) []knownTable {
	index, best := -1, 0.5
	for i, known := range tables {
		if likeness := known.likeness(now); likeness > best {
			index, best = i, likeness
		}
	}
	if index < 0 {
		now.Name = now.Target
		if now.Name == "" || slices.ContainsFunc(tables, func(t knownTable) bool { return t.Name == now.Name }) {
			now.Name = fmt.Sprintf("%s#%d", now.Target, len(tables)+1)
		}
		return slices.Concat([]knownTable{now}, tables)
	}
	known := tables[index]
	known.Target = cmp.Or(now.Target, known.Target)
	known.Columns = slices.Concat(known.Columns, namesNotIn(known.Columns, now.Columns))
	known.Width = cmp.Or(now.Width, known.Width)
	return slices.Concat([]knownTable{known}, tables[:index], tables[index+1:])
}

// table returns the name that marks the rows of the present table.
func (s *Store) table() string { return s.tables[0].Name }

// saveTables must succeed before a row of the present table is written.
func (s *Store) saveTables() error {
	if !s.hasUnsavedTables {
		return nil
	}
	err := tablesFile.Save(s.folder, s.tables)
	s.hasUnsavedTables = err != nil
	return err
}
