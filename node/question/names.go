package question

import (
	"slices"

	"caucus/ml"
)

// Names are the names of the columns of a table or of a model. People spell them differently.
type Names struct {
	List    []string
	places  map[string]int     // of each name
	alike   map[string][]int   // the places of all names with the same ml.ColumnKey, such as C and C++
	dummies map[string][]dummy // by the key of the column of which they may be made; see NamesOf
}

// NewNames makes the names of some columns ready to be found.
func NewNames(names []string) Names {
	n := Names{places: make(map[string]int, len(names)), alike: make(map[string][]int, len(names))}
	for _, name := range names {
		n.Add(name)
	}
	return n
}

// Add adds a column.
func (n *Names) Add(name string) {
	if _, known := n.places[name]; !known {
		n.places[name] = len(n.List)
	}
	key := ml.ColumnKey(name)
	n.alike[key] = append(n.alike[key], len(n.List))
	n.List = append(n.List, name)
}

// Find returns the place of a column, or -1. Another spelling counts if it can mean only one column.
func (n Names) Find(name string) int {
	if place, ok := n.places[name]; ok {
		return place
	}
	if alike := n.alike[ml.ColumnKey(name)]; len(alike) == 1 {
		return alike[0]
	}
	return -1
}

// Of returns the place of a column of a member, or -1. If the member has several that are spelled alike, such
// as Change and Change %, only the same name counts.
func (n Names) Of(member Names, name string) int {
	if _, ok := n.places[name]; !ok && len(member.alike[ml.ColumnKey(name)]) > 1 {
		return -1
	}
	return n.Find(name)
}

// Key is the same for all spellings of a column, unless the member has several that are spelled alike.
func (n Names) Key(name string) string {
	if key := ml.ColumnKey(name); len(n.alike[key]) == 1 {
		return key
	}
	return "=" + name
}

// Has reports whether there is a column with this name, or dummies that were made of it.
func (n Names) Has(name string) bool {
	return n.Find(name) >= 0 || n.dummies[ml.ColumnKey(name)] != nil
}

// Shares reports whether both have a column in common.
func (n Names) Shares(other Names) bool {
	return slices.ContainsFunc(other.List, n.Has) || len(other.dummies) > 0 && slices.ContainsFunc(n.List, other.Has)
}

// Sources returns where the values for a column of a member can be, the best place first.
func (n Names) Sources(name string, member Names) []int {
	if place, ok := n.places[name]; ok {
		return []int{place}
	}
	key := ml.ColumnKey(name)
	if len(member.alike[key]) > 1 {
		return nil
	}
	return n.alike[key]
}
