package split

import (
	"maps"
	"slices"

	"caucus/ml/rowmatch"
	"caucus/ml/table"
)

// An OtherTest is the hidden test of another node of the same user.
type OtherTest struct {
	Node       string
	State      State
	File       string // its test file, if teammates are scored on one
	IsSameFile bool   // it has handed out the file that this node hands out
}

// OtherRows counts the rows of another node's test that members would get.
type OtherRows struct {
	Node string
	Rows int
}

// listRowsOfOthers counts the newly offered rows that the user's other nodes keep back. Each node draws its own test, so a
// second one would otherwise hand out most hidden rows of the first.
func (c *change) listRowsOfOthers() {
	newlyOffered := c.table.indexes(func(r row) bool { return r.isHandedOut() && r.Offer == 0 })
	if len(c.Others) == 0 || len(newlyOffered) == 0 || c.isProvisional {
		return
	}
	leaving := TrainingRows{cells: c.Source.cells.pick(newlyOffered), text: c.Source.all.pick(newlyOffered)}
	for _, other := range c.Others {
		// The whole table says whether the two are related. In a part of it, matches could pass for chance.
		whole := TrainingRows{cells: c.Source.cells, text: c.Source.all, IsSource: other.IsSameFile}
		count := other.State.CountInTest(leaving, other.File)
		leaving.IsSource = other.State.CountHidden(whole) > 0
		if leaving.IsSource {
			count = max(count, other.State.CountHidden(leaving))
		}
		for _, known := range other.State.Tables {
			count = max(count, c.countDespiteRewriting(other.State, known, newlyOffered))
		}
		if count > 0 {
			c.Impact.OtherRows = append(c.Impact.OtherRows, OtherRows{other.Node, count})
			c.Impact.content = c.Source.content
		}
	}
}

// countDespiteRewriting returns how many of some rows a table keeps back, going by the columns that were not rounded or
// rescaled. It uses only rows that are unique in those. In an independent sample, such a row is unique again with a chance
// of at most 1/e, and in a copy always.
func (c *change) countDespiteRewriting(s State, known *record, rows []int) (count int) {
	const minUnique = 30
	now := c.Source.cells
	rewritten := rewrittenColumns(known, now)
	if len(rewritten) == 0 {
		return 0
	}
	ignored := slices.Concat(rewritten, known.Counters, now.Counters)
	oldKeys, keys, _ := newMatching(known.without(ignored...), now.without(ignored...)).CommonKeys()
	inOld, inNew := uniqueRows(oldKeys), uniqueRows(keys)
	shared := maps.Clone(inOld)
	maps.DeleteFunc(shared, func(key uint64, _ int) bool {
		_, isUniqueAgain := inNew[key]
		return !isUniqueAgain
	})
	if len(shared) < minUnique || 3*len(shared) < 2*min(len(inOld), len(inNew)) {
		return 0
	}
	for _, key := range table.Pick(keys, rows) {
		if i, ok := shared[key]; ok && s.isKeptBack(known.Rows[i]) {
			count++
		}
	}
	return count
}

// uniqueRows returns the row of each key that occurs once.
func uniqueRows(keys []uint64) map[uint64]int {
	counts := rowmatch.Count(keys)
	rows := map[uint64]int{}
	for i, key := range keys {
		if counts[key] == 1 {
			rows[key] = i
		}
	}
	return rows
}

// rewrittenColumns returns the columns of which most old values are gone.
func rewrittenColumns(old, now *record) (names []string) {
	for j, name := range old.Names {
		k := slices.Index(now.Names, name)
		if k < 0 {
			continue
		}
		present := rowmatch.Count(now.Cells[k])
		gone := slices.DeleteFunc(slices.Clone(old.Cells[j]), func(cell uint32) bool { return present[cell] > 0 })
		if 2*len(gone) > len(old.Cells[j]) {
			names = append(names, name)
		}
	}
	return names
}
