package labels

import (
	"fmt"
	"slices"

	"caucus/cluster/state"
	"caucus/ml"
)

// tablesFile has, by Config.Target, the columns of each table for which rows were labelled. Many targets are called
// "class", so that name alone does not tell which rows belong together.
const tablesFile state.File[map[string][][]string] = "labels-tables.json"

// knownTables is the content of tablesFile, with the node's present table.
type knownTables struct {
	columns   map[string][][]string
	isUnsaved bool
}

// add records the node's table, and returns the name under which its rows are stored: the target, with a number from its
// second table on.
func (t *knownTables) add(target string, columns []string) string {
	if target == "" || len(columns) == 0 {
		return target
	}
	if t.columns == nil {
		t.columns = map[string][][]string{}
	}
	tables := t.columns[target]
	index, best := len(tables), 0.5
	for i, known := range tables {
		if share := overlap(known, columns); share > best {
			index, best = i, share
		}
	}
	if index == len(tables) {
		tables = append(tables, nil)
	}
	added := namesNotIn(tables[index], columns)
	tables[index] = append(tables[index], added...)
	t.columns[target] = tables
	t.isUnsaved = len(added) > 0
	if index == 0 {
		return target
	}
	return fmt.Sprintf("%s #%d", target, index+1)
}

// overlap returns which share of the narrower table's columns the other has too.
func overlap(a, b []string) float64 {
	common := len(b) - len(namesNotIn(a, b))
	return float64(common) / float64(min(len(a), len(b)))
}

func namesNotIn(known, names []string) []string {
	find := ml.NameFinder(known)
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return find(name) >= 0 })
}

// save must succeed before a row of the present table is written.
func (t *knownTables) save(folder *state.Folder) error {
	if !t.isUnsaved {
		return nil
	}
	err := tablesFile.Save(folder, t.columns)
	t.isUnsaved = err != nil
	return err
}
