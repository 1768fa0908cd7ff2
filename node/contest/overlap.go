package contest

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"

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
	restore(file, all, whole.AnswerName)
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

// restore gives the rows of a test their cells from the table, if both files share an id. So they are found, though some
// columns were edited. An id counts if the answers and one more column agree. They do not if each file just counts its own
// rows from 1, or if both have the same days.
func restore(test, all *sheet, answerName string) {
	inTable := make([]int, len(test.names)) // of each column
	for j, name := range test.names {
		inTable[j] = ml.FindName(all.names, name)
	}
	answer := ml.FindName(test.names, answerName)
	for id, own := range inTable {
		if own < 0 || answer < 0 || id == answer {
			continue
		}
		pairs, agreeing := pairsOf(test, all, id, own), 0
		if len(pairs) < LeastRows || !agree(pairs, answer, inTable[answer]) {
			continue
		}
		for j, k := range inTable {
			if k >= 0 && j != id && j != answer && agree(pairs, j, k) {
				agreeing++
			}
		}
		for j, k := range inTable {
			for i := 0; i < len(pairs) && k >= 0 && agreeing > 0; i++ {
				pairs[i].inTest[j] = pairs[i].inTable[k]
			}
		}
	}
}

// A pair is the cells of two rows that have the same id.
type pair struct{ inTest, inTable []string }

// pairsOf joins two sheets by a column of each, if that tells nearly all rows of the table apart.
func pairsOf(test, all *sheet, inTest, inTable int) (pairs []pair) {
	rowOf, repeated := map[string][]string{}, 0
	for _, cells := range all.rows {
		id := cells[inTable]
		if earlier, ok := rowOf[id]; ok && !slices.Equal(earlier, cells) {
			cells = nil // it names no row
			repeated++
		}
		if rowOf[id] = cells; 10*repeated > len(all.rows) {
			return nil
		}
	}
	for _, cells := range test.rows {
		if row := rowOf[cells[inTest]]; row != nil {
			pairs = append(pairs, pair{cells, row})
		}
	}
	return pairs
}

// agree reports whether a column differs within pairs less than half as often as between them.
func agree(pairs []pair, inTest, inTable int) bool {
	within, between := 0, 0
	for i, p := range pairs {
		other := pairs[(i+len(pairs)/2)%len(pairs)]
		if !mayBeEqual(p.inTest[inTest], p.inTable[inTable]) {
			within++
		}
		if !mayBeEqual(p.inTest[inTest], other.inTable[inTable]) {
			between++
		}
	}
	return 2*within < between
}

// mayBeEqual reports whether two cells are equal, or one is the other with fewer decimals.
func mayBeEqual(a, b string) bool {
	x, xOK := ml.ReadNumber(a)
	y, yOK := ml.ReadNumber(b)
	if !xOK || !yOK {
		return strings.EqualFold(a, b)
	}
	decimals := func(number float64) int {
		_, behind, _ := strings.Cut(strconv.FormatFloat(number, 'f', -1, 64), ".")
		return len(behind)
	}
	const justUnder = 0.999 // 0.3 - 0.2 is a little less than 0.1
	return math.Abs(x-y) < justUnder*math.Pow10(-min(decimals(x), decimals(y)))
}
