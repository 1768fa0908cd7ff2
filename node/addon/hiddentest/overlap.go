package hiddentest

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/addon/evaluate/heldout"
	"caucus/node/question"
)

// inTest reports for each row of the table whether it is also in the test file, and would leak an answer. Among rows that
// are equal by coincidence, it picks the one that members know least about.
func (s *Source) inTest(exposures []exposure) []bool {
	numbered, testNumbered := s.cells, recordOf(s.test, s.test.counters())
	rows, test := numbered.without(numbered.Counters...), testNumbered.without(testNumbered.Counters...)
	if s.whole.Units != nil || !haveEqualRows(rows, test) {
		found, rest := s.findEqual(rows, test)
		for _, row := range slices.Concat(similarRows(s.whole, rest)...) {
			found[row] = true
		}
		return found
	}
	found, rest := make([]bool, len(exposures)), s.test
	if !haveEqualRows(numbered, testNumbered) { // the row numbers distinguish the equal rows
		found, rest = s.findEqual(numbered, testNumbered)
	}
	for _, equal := range similarRows(s.whole, rest) { // withhold one per test row: withholding all would reveal the answer
		if equal = slices.DeleteFunc(slices.Clone(equal), func(row int) bool { return found[row] }); len(equal) > 0 {
			found[slices.MinFunc(equal, func(a, b int) int { return cmp.Compare(exposures[a], exposures[b]) })] = true
		}
	}
	return found
}

// haveEqualRows reports whether many rows of a table are equal in the columns that it shares with test.
func haveEqualRows(rows, test *record) bool {
	m := newMatching(rows, test)
	keys, _ := m.keys(m.common)
	return OftenRepeat(keys)
}

// findEqual reports for each row of the table whether the test has an equal one. rest has the other rows of the test.
func (s *Source) findEqual(rows, test *record) (found []bool, rest *sheet) {
	m := newMatching(rows, test)
	rowKeys, testKeys := m.keys(m.common)
	if len(m.common) < 2 { // the target column alone cannot identify a row
		return make([]bool, len(rowKeys)), s.test
	}
	inRows, inTest := Count(rowKeys), Count(testKeys)
	for _, key := range rowKeys {
		found = append(found, inTest[key] > 0)
	}
	var others []int
	for i, key := range testKeys {
		if inRows[key] == 0 {
			others = append(others, i)
		}
	}
	return found, s.test.pick(others)
}

// similarRows finds the test's rows in the table by their encoded features, so formatting and rounding don't matter.
func similarRows(whole *dataset.Dataset, file *sheet) [][]int {
	card := ml.Card{Target: whole.Target, Labels: whole.Labels, Columns: whole.Columns, Number: whole.NumberCard()}
	test := &Test{file: file, ids: file.keys()}
	if test.makeQuestions(card) != nil { // no row is left, or OpenTest will refuse the file
		return nil
	}
	return heldout.RowsOf(whole, test.asked.For(card, question.NamesOf(card.Columns)), test.answers)
}

// restoreByID overwrites the test's cells with the table's where both files share an id, so that edited rows still match. A
// column counts as an id if the target and one more column agree on it. That rules out files that each number their rows
// from 1, or that merely cover the same dates.
func restoreByID(test, all *sheet, answerName string) {
	inTable := make([]int, len(test.names)) // for each test column, its index in the table, or -1
	for j, name := range test.names {
		inTable[j] = ml.FindName(all.names, name)
	}
	answer := ml.FindName(test.names, answerName)
	for id, own := range inTable {
		if own < 0 || answer < 0 || id == answer {
			continue
		}
		rowOf := rowsByID(test, all, id, own)
		agrees := func(j int) bool { return inTable[j] >= 0 && agree(test, all, rowOf, j, inTable[j]) }
		if len(rowOf) < LeastRows || !agrees(answer) {
			continue
		}
		isID := false
		for j := range inTable {
			isID = isID || j != id && j != answer && agrees(j)
		}
		for j, k := range inTable {
			if !isID || k < 0 {
				continue
			}
			test.rewrite(j, func(i int, cell string) string {
				if row, ok := rowOf[i]; ok {
					return all.cell(row, k)
				}
				return cell
			})
		}
	}
}

// rowsByID maps each test row to the table row with the same value in a candidate id column. It returns nil unless that
// column is nearly unique in the table.
func rowsByID(test, all *sheet, inTest, inTable int) map[int]int {
	const ambiguous = -1
	byID, repeated := map[string]int{}, 0
	for i := range all.rows {
		id := all.cell(i, inTable)
		earlier, isRepeated := byID[id]
		byID[id] = i
		if isRepeated && (earlier == ambiguous || !all.areEqual(earlier, i)) {
			byID[id] = ambiguous
			repeated++
		}
		if 10*repeated > len(all.rows) {
			return nil
		}
	}
	rowOf := map[int]int{}
	for i := range test.rows {
		if row, ok := byID[test.cell(i, inTest)]; ok && row != ambiguous {
			rowOf[i] = row
		}
	}
	return rowOf
}

// agree reports whether a column differs between rows of the same id less than half as often as between other rows.
func agree(test, all *sheet, rowOf map[int]int, inTest, inTable int) bool {
	within, between, paired := 0, 0, slices.Sorted(maps.Keys(rowOf))
	for k, i := range paired {
		other := paired[(k+len(paired)/2)%len(paired)]
		if !MayBeEqual(test.cell(i, inTest), all.cell(rowOf[i], inTable)) {
			within++
		}
		if !MayBeEqual(test.cell(i, inTest), all.cell(rowOf[other], inTable)) {
			between++
		}
	}
	return 2*within < between
}

// MayBeEqual reports whether two cells are equal, or one is the other with fewer decimals.
func MayBeEqual(a, b string) bool {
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
