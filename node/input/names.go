package input

import (
	"slices"

	"caucus/ml"
)

// Names is an index of column names that also finds them under other spellings.
type Names struct {
	List    []string
	indexes map[string]int     // position in List of each exact name
	alike   map[string][]int   // positions of all names with the same ml.ColumnKey, such as C and C++
	dummies map[string][]dummy // possible one-hot columns, by the ml.ColumnKey of their source column
}

// NewNames indexes a list of column names.
func NewNames(names []string) Names {
	n := Names{indexes: make(map[string]int, len(names)), alike: make(map[string][]int, len(names))}
	for _, name := range names {
		n.Add(name)
	}
	return n
}

// Add appends a column name.
func (n *Names) Add(name string) {
	if _, known := n.indexes[name]; !known {
		n.indexes[name] = len(n.List)
	}
	key := ml.ColumnKey(name)
	n.alike[key] = append(n.alike[key], len(n.List))
	n.List = append(n.List, name)
}

// Find returns the index of a column, or -1. Another spelling matches if it is unambiguous.
func (n Names) Find(name string) int {
	if index, ok := n.indexes[name]; ok {
		return index
	}
	if alike := n.spellings(name); len(alike) == 1 {
		return alike[0]
	}
	return -1
}

// unnamedFirst maps between two names for a first column without a header: Caucus says "column1", and pandas "Unnamed: 0".
var unnamedFirst = map[string]string{"column1": "Unnamed: 0", "Unnamed: 0": "column1"}

// spellings returns the indexes of the columns that are spelled like name.
func (n Names) spellings(name string) []int {
	alike := n.alike[ml.ColumnKey(name)]
	if other, ok := unnamedFirst[name]; ok && alike == nil {
		if index, ok := n.indexes[other]; ok {
			return []int{index}
		}
	}
	return alike
}

// FindFor returns the index in n of a member's column, or -1. If the member has several columns that are spelled alike,
// such as Change and Change %, only the exact name matches.
func (n Names) FindFor(member Names, name string) int {
	if _, ok := n.indexes[name]; !ok && len(member.alike[ml.ColumnKey(name)]) > 1 {
		return -1
	}
	return n.Find(name)
}

// Key returns a map key shared by all spellings of a column. Distinct columns of n that look alike, such as C and C++, get
// distinct keys.
func (n Names) Key(name string) string {
	if key := ml.ColumnKey(name); len(n.alike[key]) == 1 {
		return key
	}
	return "=" + name
}

// Has reports whether there is a column with this name, or one-hot columns made from it.
func (n Names) Has(name string) bool {
	return n.Find(name) >= 0 || n.dummies[ml.ColumnKey(name)] != nil
}

// Related returns the names of all columns that are spelled like name, or are one-hot columns made from it.
func (n Names) Related(name string) (names []string) {
	key := ml.ColumnKey(name)
	for _, index := range n.alike[key] {
		names = append(names, n.List[index])
	}
	for _, d := range n.dummies[key] {
		names = append(names, n.List[d.index])
	}
	if other, ok := unnamedFirst[name]; ok && slices.Contains(n.List, other) {
		names = append(names, other)
	}
	return names
}

// Overlaps reports whether n and other have a column in common.
func (n Names) Overlaps(other Names) bool {
	return slices.ContainsFunc(other.List, n.Has) || len(other.dummies) > 0 && slices.ContainsFunc(n.List, other.Has)
}

// Sources returns the indexes of the columns in n that can supply a member's column, the best match first.
func (n Names) Sources(name string, member Names) []int {
	if index, ok := n.indexes[name]; ok {
		return []int{index}
	}
	if len(member.alike[ml.ColumnKey(name)]) > 1 {
		return nil
	}
	return n.spellings(name)
}
