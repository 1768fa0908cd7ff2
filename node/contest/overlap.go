package contest

import (
	"fmt"
	"math"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/exam/heldout"
	"caucus/node/rows"
)

// hideThoseOf hides the rows that a test file has, too: they would give its answers away. all has the rows of r,
// with the columns that count them.
func (r *record) hideThoseOf(path string, all *sheet, whole *dataset.Table, earlier []*record) error {
	file, err := readTest(path)
	if err != nil {
		return err
	}
	restore(file, all, whole)
	test := recordOf(file.without(file.counters()))
	if common, _ := r.commonWith(test); whole.Units == nil && areEqualByChance(rowKeys(len(r.Hidden), common...)) {
		numbered := recordOf(all)
		if common, _ := numbered.commonWith(recordOf(file)); !areEqualByChance(rowKeys(len(r.Hidden), common...)) {
			r.Hidden, file = numbered.findIn(file, recordOf(file)) // their number tells which of the equal rows they are
		}
		for _, equal := range similarRows(whole, file) { // any will do. If all went, the rest would tell their answers
			if i := slices.IndexFunc(equal, func(row int) bool { return !r.Hidden[row] }); i >= 0 {
				r.Hidden[equal[i]] = true
			}
		}
		return nil
	}
	for _, old := range earlier {
		if known := count(test.found(old, true))[true]; 10*known > len(file.rows) {
			return fmt.Errorf("you have handed out %d of the %d rows of %s before, so members have their answers. Name a test with other rows", known, len(file.rows), path)
		}
	}
	r.Hidden, file = r.findIn(file, test)
	for _, row := range slices.Concat(similarRows(whole, file)...) {
		r.Hidden[row] = true
	}
	return nil
}

// findIn returns for each row whether a file has it, too, and the other rows of that file. cells is its record.
func (r *record) findIn(file *sheet, cells *record) (found []bool, rest *sheet) {
	var notFound []int
	for i, isFound := range cells.found(r, false) {
		if !isFound {
			notFound = append(notFound, i)
		}
	}
	return r.found(cells, false), file.pick(notFound)
}

// similarRows finds the rows of a test in a table as a model would, though the test was saved in another way.
func similarRows(whole *dataset.Table, file *sheet) [][]int {
	card := ml.Card{Target: whole.Target, Labels: whole.Labels, Columns: whole.Columns, Number: whole.NumberCard()}
	test := &Test{file: file, ids: file.keys()}
	if test.Prepare(card) != nil { // no row is left, or OpenTest will refuse the file
		return nil
	}
	return heldout.RowsOf(whole, test.asked.For(card, rows.NamesOf(card.Columns)), test.answers)
}

// restore gives the rows of a test their cells from the table, if both files share an id. So they are found, however
// they were edited.
func restore(test, all *sheet, whole *dataset.Table) {
	answer := ml.FindName(test.names, whole.AnswerName)
	for id, name := range test.names {
		own := ml.FindName(all.names, name)
		if answer < 0 || id == answer || own < 0 {
			continue
		}
		pairs := pairsOf(test, all, id, own)
		if 2*len(pairs) < len(test.rows) || !answersAgree(pairs, answer, whole) {
			continue
		}
		for j, name := range test.names {
			if k := ml.FindName(all.names, name); k >= 0 {
				for _, p := range pairs {
					p.cells[j] = all.rows[p.row][k]
				}
			}
		}
		return
	}
}

// A pair is the cells of a row of a test, and the row of the table that has the same id.
type pair struct {
	cells []string
	row   int
}

// pairsOf joins two sheets by a column of each. It returns nil if two rows of the table have the same value there.
func pairsOf(test, all *sheet, inTest, inTable int) (pairs []pair) {
	rowOf := map[string]int{}
	for row, cells := range all.rows {
		if rowOf[cells[inTable]] = row; len(rowOf) <= row {
			return nil
		}
	}
	for _, cells := range test.rows {
		if row, ok := rowOf[cells[inTest]]; ok {
			pairs = append(pairs, pair{cells, row})
		}
	}
	return pairs
}

// answersAgree reports whether the answers within pairs are far nearer to each other than those of different pairs.
// They are not if each file just counts its own rows from 1.
func answersAgree(pairs []pair, answer int, whole *dataset.Table) bool {
	const timesNearer = 5
	distance := func(cell string, row int) float64 {
		if x, ok := ml.ReadNumber(cell); ok && whole.Numbers != nil {
			return math.Abs(x - whole.Numbers[row])
		} else if whole.Numbers == nil && ml.MatchLabel(whole.Labels, cell) == whole.Y[row] {
			return 0
		}
		return 1
	}
	within, between := 0.0, 0.0
	for i, p := range pairs {
		other := pairs[(i+len(pairs)/2)%len(pairs)]
		within += distance(p.cells[answer], p.row)
		between += distance(p.cells[answer], other.row)
	}
	return timesNearer*within < between
}
