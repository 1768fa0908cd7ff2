package split

import (
	"cmp"
	"slices"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/rowmatch"
	"caucus/node/input"
	"caucus/node/scoring/heldout"
)

// inTest reports for each row of the training table whether it is also in the test file, and so would leak a label. If
// several rows equal a test row by coincidence, only the one that members are least likely to have seen is marked.
func (s *Source) inTest(exposures []exposure) []bool {
	numbered := s.cells
	testNumbered := recordOf(s.test, s.test.counters())
	rows := numbered.without(numbered.Counters...)
	test := testNumbered.without(testNumbered.Counters...)
	if s.whole.Units != nil || !haveEqualRows(rows, test) {
		found, rest := s.findEqual(rows, test)
		for _, row := range slices.Concat(similarRows(s.whole, rest)...) {
			found[row] = true
		}
		return found
	}
	found := make([]bool, len(exposures))
	rest := s.test
	if !haveEqualRows(numbered, testNumbered) { // the row numbers distinguish the equal rows
		found, rest = s.findEqual(numbered, testNumbered)
	}
	// Withhold only one of the equal rows. If all rows with these features and this label were missing from the training
	// table, that gap would reveal the test row's label.
	for _, equal := range similarRows(s.whole, rest) {
		equal = slices.DeleteFunc(slices.Clone(equal), func(row int) bool { return found[row] })
		if len(equal) > 0 {
			found[slices.MinFunc(equal, func(a, b int) int { return cmp.Compare(exposures[a], exposures[b]) })] = true
		}
	}
	return found
}

// haveEqualRows reports whether many rows of a table are equal in the columns that it shares with test.
func haveEqualRows(rows, test *record) bool {
	keys, _, _ := newMatching(rows, test).CommonKeys()
	return rowmatch.OftenRepeat(keys)
}

// findEqual reports for each row of the table whether the test has an equal one. rest has the test rows without a match.
func (s *Source) findEqual(rows, test *record) (found []bool, rest *textTable) {
	rowKeys, testKeys, width := newMatching(rows, test).CommonKeys()
	if width < 2 { // the target column alone cannot identify a row
		return make([]bool, len(rowKeys)), s.test
	}
	inRows, inTest := rowmatch.Count(rowKeys), rowmatch.Count(testKeys)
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
func similarRows(whole *dataset.Dataset, file *textTable) [][]int {
	card := ml.Card{Target: whole.Target, Labels: whole.Labels, Columns: whole.Columns, Number: whole.NumberCard()}
	test := &Test{file: file, IDs: file.keys()}
	if test.makeInputs(card) != nil { // the file has no rows to look up, or is invalid, which OpenTest reports
		return nil
	}
	return heldout.RowsOf(whole, test.Inputs.For(card, input.NamesOf(card.Columns)), test.Answers)
}

// restoreByID undoes edits to test rows, so that they can be found in the full table: each test row gets the cells of the
// table's row with the same id.
func restoreByID(test, all *textTable, answer string) {
	cells := func(s *textTable) rowmatch.Cells { return rowmatch.Cells{Names: s.names, Len: len(s.rows), At: s.cell} }
	for id := range test.names {
		rowOf := rowmatch.JoinByID(cells(test), cells(all), id, answer)
		if len(rowOf) < MinRows {
			continue
		}
		for j, name := range test.names {
			k := ml.FindName(all.names, name)
			if k < 0 {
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
