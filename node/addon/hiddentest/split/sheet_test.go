package split_test

import (
	"cmp"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
)

// A sheet is a made-up table that knows the true identity of its rows and columns through any edits.
type sheet struct {
	random   *rand.Rand
	columns  []sheetColumn // the id first, if there is one, and the target last
	rows     []sheetRow
	idPrefix string
	isSparse bool // most categorical cells have the same value, so any two rows are alike
	next     int  // the identity of the next row or column
}

type sheetColumn struct {
	key, name string // the key survives renaming
	values    int    // how many distinct values it can have
	isText    bool
}

type sheetRow struct {
	identity int
	cells    map[string]string // by column key
}

const idKey, targetKey = "id", "Status"

func newSheet(random *rand.Rand) *sheet {
	s := &sheet{random: random, idPrefix: oneOf(random, "", "C1"), isSparse: random.IntN(3) == 0}
	if name := oneOf(random, "id", "customer_id", "ref", ""); name != "" {
		s.columns = append(s.columns, sheetColumn{key: idKey, name: name})
	}
	s.columns = append(s.columns, sheetColumn{key: targetKey, name: targetKey, values: 2, isText: true})
	measurements, narrow, survey := []int{1e5, 5000, 50, 30, 4, 3}, []int{1e4, 50, 3}, []int{40, 5, 5, 4, 3, 3, 2, 2}
	for _, values := range oneOf(random, measurements, narrow, survey) {
		s.addColumn(values)
	}
	s.next = 0
	s.appendRows(60 + random.IntN(140))
	if random.IntN(4) == 0 { // like many public tables, it lists one class after another
		slices.SortStableFunc(s.rows, func(a, b sheetRow) int { return cmp.Compare(a.cells[targetKey], b.cells[targetKey]) })
		sheetEdits["renumber ids"](s, s.rows)
	}
	return s
}

func oneOf[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (s *sheet) clone() *sheet {
	out := *s
	out.columns = slices.Clone(s.columns)
	out.rows = nil
	for _, r := range s.rows {
		out.rows = append(out.rows, sheetRow{r.identity, maps.Clone(r.cells)})
	}
	return &out
}

func (s *sheet) line(r sheetRow) string {
	var cells []string
	for _, c := range s.columns {
		cells = append(cells, r.cells[c.key])
	}
	return strings.Join(cells, ",") + "\n"
}

func (s *sheet) csv() string {
	var names, lines []string
	for _, c := range s.columns {
		names = append(names, c.name)
	}
	for _, r := range s.rows {
		lines = append(lines, s.line(r))
	}
	return strings.Join(names, ",") + "\n" + strings.Join(lines, "")
}

func (s *sheet) newCell(c sheetColumn) string {
	switch {
	case c.key == idKey:
		return fmt.Sprint(s.idPrefix, s.next)
	case c.isText && s.isSparse && s.random.IntN(2) == 0:
		return "kind a"
	case c.isText:
		return "kind " + string(rune('a'+s.random.IntN(c.values)))
	case s.random.IntN(20) == 0:
		return ""
	}
	return strconv.Itoa(s.random.IntN(c.values))
}

func (s *sheet) addColumn(values int) {
	s.next++
	name := fmt.Sprint("x", s.next)
	c := sheetColumn{key: name, name: name, values: values, isText: values < 10}
	s.columns = slices.Insert(s.columns, len(s.columns)-1, c)
	for _, r := range s.rows {
		r.cells[c.key] = s.newCell(c)
	}
}

func (s *sheet) appendRows(n int) {
	for range n {
		s.next++
		r := sheetRow{s.next, map[string]string{}}
		for _, c := range s.columns {
			r.cells[c.key] = s.newCell(c)
		}
		s.rows = append(s.rows, r)
	}
}

// feature returns the key of a random categorical or numeric feature, or "".
func (s *sheet) feature(isText bool) string {
	for _, j := range s.random.Perm(len(s.columns) - 1) {
		if c := s.columns[j]; c.key != idKey && c.isText == isText {
			return c.key
		}
	}
	return ""
}

// someRows returns all rows, about 30% of them, or a few.
func (s *sheet) someRows() []sheetRow {
	share := oneOf(s.random, 1, 1, 0.3, 0.02)
	return slices.DeleteFunc(slices.Clone(s.rows), func(sheetRow) bool { return s.random.Float64() >= share })
}

func rewrite(rows []sheetRow, key string, replace func(string) string) {
	for _, r := range rows {
		r.cells[key] = replace(r.cells[key])
	}
}

// sheetEdits are a teacher's edits. Those of cells apply to the given rows.
var sheetEdits = map[string]func(s *sheet, rows []sheetRow){
	"respell ids": func(_ *sheet, rows []sheetRow) {
		rewrite(rows, idKey, func(id string) string { return "K-" + strings.TrimPrefix(id, "C") })
	},
	"renumber ids": func(s *sheet, rows []sheetRow) {
		first := oneOf(s.random, 1, 1, 5000)
		for i, r := range rows {
			r.cells[idKey] = fmt.Sprint(s.idPrefix, first+i)
		}
	},
	"rename": func(s *sheet, _ []sheetRow) {
		order := s.random.Perm(len(s.columns) - 1)
		for _, j := range order[:oneOf(s.random, 1, 1, 2, len(order))] {
			s.columns[j].name = "new_" + s.columns[j].name
		}
	},
	"rescale": func(s *sheet, rows []sheetRow) {
		factor := oneOf(s.random, 2, 1000)
		rewrite(rows, s.feature(false), func(cell string) string {
			if x, err := strconv.Atoi(cell); err == nil {
				return strconv.Itoa(factor * x)
			}
			return cell
		})
	},
	"rescale all": func(s *sheet, _ []sheetRow) {
		for _, c := range s.columns {
			if c.key != idKey && !c.isText {
				rewrite(s.rows, c.key, func(cell string) string { return cmp.Or(cell, "0") + "17" })
			}
		}
	},
	"derive all": func(s *sheet, _ []sheetRow) {
		for j, c := range s.columns {
			if c.key != idKey && c.key != targetKey {
				s.columns[j].name = "derived_" + c.name
				rewrite(s.rows, c.key, func(cell string) string { return cmp.Or(cell, "0") + "3" })
			}
		}
	},
	"fill": func(s *sheet, rows []sheetRow) {
		rewrite(rows, s.feature(false), func(cell string) string { return cmp.Or(cell, "20") })
	},
	"merge": func(s *sheet, rows []sheetRow) {
		rewrite(rows, s.feature(true), strings.NewReplacer("kind b", "kind a").Replace)
	},
	"add column": func(s *sheet, _ []sheetRow) { s.addColumn(oneOf(s.random, 3, 1000)) },
	"drop column": func(s *sheet, _ []sheetRow) {
		if j := s.random.IntN(len(s.columns) - 1); len(s.columns) > 3 {
			s.columns = slices.Delete(s.columns, j, j+1)
		}
	},
	"sort": func(s *sheet, _ []sheetRow) {
		key := oneOf(s.random, s.columns...).key
		slices.SortStableFunc(s.rows, func(a, b sheetRow) int { return cmp.Compare(a.cells[key], b.cells[key]) })
	},
	"delete": func(s *sheet, _ []sheetRow) {
		for range min(oneOf(s.random, 1, 5, 40), len(s.rows)-50) {
			i := s.random.IntN(len(s.rows))
			s.rows = slices.Delete(s.rows, i, i+1)
		}
	},
	"append": func(s *sheet, _ []sheetRow) { s.appendRows(oneOf(s.random, 1, 5, 40)) },
}

// edit applies one to four edits, and returns their names. Consecutive edits often concern the same rows.
func (s *sheet) edit() (names []string) {
	rows := s.someRows()
	for range 1 + s.random.IntN(4) {
		name := oneOf(s.random, slices.Sorted(maps.Keys(sheetEdits))...)
		sheetEdits[name](s, rows)
		names = append(names, name)
		if name == "sort" || s.random.IntN(2) == 0 {
			rows = s.someRows()
		}
	}
	return names
}
