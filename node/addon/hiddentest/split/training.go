package split

import (
	"context"
	"fmt"
	"path/filepath"
	"slices"
	"sync"

	"caucus/ml"
	"caucus/ml/rowmatch"
	"caucus/ml/tablefile"
	"caucus/node/input"
)

// TrainingRows are the hashed rows on which a model is trained.
type TrainingRows struct {
	cells   *record
	text    *textTable // nil if the rows were found by their fingerprints
	surplus int        // how many of the rows only resemble a training row

	Total    int  // the number of all training rows, if these are a sample
	IsSource bool // they are read from the very file that was handed out, so no match is by chance
}

// NewTrainingRows hashes n rows with the named columns.
func NewTrainingRows(names []string, n int, row func(int) ml.Row) TrainingRows {
	s := newTextTable(names, names)
	cells := make([]string, len(names))
	for i := range n {
		values := row(i)
		for j := range cells {
			cells[j] = values.At(j).String()
		}
		s.add(cells...)
	}
	return TrainingRows{cells: recordOf(s, s.counters()), text: s}
}

// ReadTrainingRows hashes all rows of a table file.
func ReadTrainingRows(path, sheetName string) (TrainingRows, error) {
	s, err := readTextTable(path, tablefile.Layout{Sheet: sheetName}, false)
	if err != nil {
		return TrainingRows{}, err
	}
	return TrainingRows{cells: recordOf(s, s.counters()), text: s}, nil
}

// FindTrainingRows hashes those rows of a table file that the model recognises as its training rows.
func FindTrainingRows(ctx context.Context, m ml.Model, path, sheetName string) (TrainingRows, error) {
	s, err := readTextTable(path, tablefile.Layout{Sheet: sheetName}, false)
	if err != nil {
		return TrainingRows{}, err
	}
	card := m.Card()
	file, err := input.Open(card, string(s.text(',')), nil)
	if err != nil {
		return TrainingRows{}, err
	}
	all, err := file.Take(len(s.rows))
	if err != nil {
		return TrainingRows{}, err
	}
	predictions, err := m.Predict(ctx, all.For(card, input.NamesOf(card.Columns)))
	var trained []int
	for i, p := range predictions {
		if p.Trained {
			trained = append(trained, i)
		}
	}
	return TrainingRows{cells: recordOf(s.pick(trained), s.counters()), surplus: max(0, len(trained)-card.Rows)}, err
}

// HasTableLike reports whether the node has handed out a table with most of these columns.
func (s State) HasTableLike(columns []string) bool {
	return slices.ContainsFunc(s.Tables, func(r *record) bool { return rowmatch.SharesNames(columns, r.Names) })
}

// CountHidden returns how many of the rows the node keeps back for a test. It compares cells, so it also finds them in a
// copy of the table that was sorted, cut, edited or encoded.
func (s State) CountHidden(rows TrainingRows) (n int) {
	for _, known := range s.Tables {
		n += s.countHiddenIn(known, rows.cells.hashed(), rows.IsSource)
	}
	if n > 0 || rows.text == nil {
		return max(0, n-rows.surplus)
	}
	source := sync.OnceValue(func() *textTable { return rereadTextTable(s.File, s.Sheet) })
	for _, known := range s.Tables {
		n += countEncoded(known, source, rows, s.isKeptBack)
	}
	return n
}

// CountInTest returns how many of the rows are in the node's test file at path. It ignores a small overlap, since an honest
// train/test split has duplicates too.
func (s State) CountInTest(rows TrainingRows, path string) int {
	for _, test := range slices.Backward(s.Tests) {
		if test.Cells == nil || test.Source != filepath.Base(path) || rows.text == nil {
			continue
		}
		from := equalRows(test.Cells, rows.cells, test.Answer)
		n := len(from) - rowmatch.Count(from)[-1]
		if estimate := n * max(rows.Total, len(from)) / max(1, len(from)); 2*estimate > test.Rows {
			return n
		}
		source := func() *textTable { return rereadTextTable(path, "") }
		return countEncoded(test.Cells, source, rows, func(row) bool { return true })
	}
	return 0
}

func (s State) countHiddenIn(known *record, now rowmatch.Version, isSource bool) int {
	old := known.hashed()
	target := ""
	if n := len(known.Targets); n > 0 {
		target = known.Targets[n-1]
	}
	old.Group = func(i int) uint8 { return uint8(known.Rows[i].Side) } // of equal rows, pair the handed-out ones first
	count := func(from []int) int {
		return len(slices.DeleteFunc(from, func(i int) bool { return i < 0 || !s.isKeptBack(known.Rows[i]) }))
	}
	test := known.indexes(func(r row) bool { return s.isKeptBack(r) && !r.IsAbsent })
	byChance := 0
	if !isSource && !hasColumns(now.Names, known.Names) { // in fewer columns, an imputed row can equal a hidden one
		byChance = min(len(test), now.Len) / 20
	}
	if n := count(rowmatch.EqualOrEditedRows(old, now, target, nil)); n > byChance {
		return n
	}
	// If rows are often equal by chance, single matches prove nothing. Then only the complete test counts.
	m := rowmatch.NewMatching(old, now)
	if m.IsRelated() {
		m.FindRows(target, nil)
	}
	if n := count(m.From); isSource || n >= len(test) {
		return n
	}
	return 0
}

// hasColumns reports whether names includes all of wanted.
func hasColumns(names, wanted []string) bool {
	return !slices.ContainsFunc(wanted, func(name string) bool { return !slices.Contains(names, name) })
}

// ExportConfirmation returns what the user must confirm before a model leaves that is trained on some hidden rows of
// the named node. The code stays the same until that node has a new test.
func (s State) ExportConfirmation(node string, rows int) *ConfirmationError {
	const text = "The model is trained on %s matching the hidden test of your node %s. A copy of it could reveal their labels."
	var keys []uint64
	for _, test := range s.Tests {
		keys = append(keys, test.Key)
	}
	return &ConfirmationError{
		Text:   fmt.Sprintf(text, ml.CountRows(rows), node),
		Code:   Digest(fmt.Append(nil, "copy", keys))[:6],
		advice: "To keep that here, add --lend=false. ",
	}
}
