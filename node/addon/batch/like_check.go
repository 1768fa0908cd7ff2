package batch

import (
	"hash/maphash"
	"io"
	"math"
	"os"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/note"
)

// outputStats records enough about the written rows to compare them with the sample submission at the end.
type outputStats struct {
	idColumns  []int // indexes of the output columns that together identify a row
	rows       int
	unanswered int
	ids        []uint64  // hash of each row's ID, for at most maxIDs rows
	firstID    string    // ID of the first row, for messages
	numbers    []float64 // the first sampleRows numeric predictions
}

// maxIDs limits the ID hashes and their sorted copy to 80 MB together. The IDs of a longer file are not compared.
const maxIDs = 5_000_000

var idSeed = maphash.MakeSeed()

// add records an output row and its prediction.
func (w *outputStats) add(row []string, prediction string) {
	w.addID(row)
	if prediction == "" {
		w.unanswered++
	}
	if x, err := parseNumber(prediction); err == nil && len(w.numbers) < sampleRows {
		w.numbers = append(w.numbers, x)
	}
}

// addID counts an output row and records only its ID. A resumed job calls it for the rows that are already in the file.
func (w *outputStats) addID(row []string) {
	if w.rows == 0 {
		w.firstID = w.idOf(row)
	}
	if w.rows++; w.idColumns != nil && w.rows <= maxIDs {
		w.ids = append(w.ids, maphash.String(idSeed, w.idOf(row)))
	}
}

func (w *outputStats) idOf(row []string) string {
	cells := make([]string, len(w.idColumns))
	for i, column := range w.idColumns {
		cells[i] = strings.TrimSpace(row[column])
	}
	return strings.Join(cells, ", ")
}

// idColumns returns the sample submission's ID columns or, if none looks like an ID, all columns that get no predictions.
func (s *sample) idColumns(l layout) []int {
	var ids, others []int
	for i := range s.names {
		if _, isLabel := l.ofLabel[i]; isLabel || i == l.answer {
			continue
		}
		if others = append(others, i); s.isID(i) {
			ids = append(ids, i)
		}
	}
	if ids == nil {
		return others
	}
	return ids
}

// check compares the finished output with the sample submission, and warns about anything that a competition might reject.
func (s *sample) check() {
	s.compareRows()
	if n := s.written.unanswered; n > 0 {
		s.Show(note.Notice("%s got no prediction. A competition may reject empty cells, so fill them in.", ml.CountRows(n)))
	}
	column := slices.Index(s.plan.source, s.plan.prediction)
	switch {
	case column < 0:
	case len(s.labels) > 0:
		s.compareLabels(column)
	case !s.hasAnswers(column):
		s.Show(note.Notice("the predictions are numbers, but %s has %.60q in %s.", s.file, s.values[column][0], s.names[column]))
	default:
		s.compareMagnitude(column)
		s.compareWhole(column)
	}
}

// A rowComparison says how the rows of the sample submission differ from those of the output.
type rowComparison struct {
	rows         int // number of rows in the sample
	missing      int // number of sample rows whose ID is not in the output
	firstMissing string
	isMoved      bool // some row has a different ID in the output than in the sample
}

// compareRows warns if the output differs from the sample submission in its IDs, row count or row order.
func (s *sample) compareRows() {
	const fewRows = 5 // a sample submission this short only illustrates the format
	c, ok := s.compareIDs()
	if !ok {
		return
	}
	hasOtherCount := c.rows != s.written.rows && (c.rows > fewRows || c.rows > s.written.rows)
	if hasOtherCount {
		s.Show(note.Notice("%s has %s, but your file has %s.", s.file, ml.CountRows(c.rows), thousands(s.written.rows)))
	}
	switch {
	case c.missing > 0 && c.missing == c.rows:
		const text = "the predictions have none of the ids of %s. Its first is %.80q, and yours is %.80q. " +
			"Format your ids as the sample does, or check that it is the right file."
		s.Show(note.Notice(text, s.file, c.firstMissing, s.written.firstID))
	case c.missing > 0:
		s.Show(note.Notice("the predictions lack %s of the ids of %s, such as %.80q.", thousands(c.missing), s.file, c.firstMissing))
	case c.isMoved && c.rows == s.written.rows:
		s.Show(note.Notice("the predictions have the ids of %s, but in the order of your file. Some competitions require the sample's order.", s.file))
	}
}

// compareIDs rereads the whole sample submission and compares its IDs with the output's. ok is false if it cannot be
// reread.
func (s *sample) compareIDs() (c rowComparison, ok bool) {
	if info, err := os.Stat(s.file); err != nil || !info.Mode().IsRegular() {
		return c, false
	}
	file, err := os.Open(s.file)
	if err != nil {
		return c, false
	}
	defer file.Close()
	rows, err := tablefile.Open(file, tablefile.Layout{})
	if err != nil || len(rows.Header()) != len(s.names) {
		return c, false
	}
	w := &s.written
	sorted := slices.Sorted(slices.Values(w.ids))
	for ; ; c.rows++ {
		cells, err := rows.Next()
		if err != nil {
			return c, err == io.EOF
		}
		if len(w.ids) < w.rows { // no IDs were recorded, or not all: only count the rows
			continue
		}
		id := w.idOf(cells)
		hash := maphash.String(idSeed, id)
		c.isMoved = c.isMoved || c.rows < len(w.ids) && w.ids[c.rows] != hash
		if _, found := slices.BinarySearch(sorted, hash); !found && strings.Trim(id, ", ") != "" {
			if c.missing++; c.missing == 1 {
				c.firstMissing = id
			}
		}
	}
}

// compareLabels warns if the sample submission has a label that the team never predicts, such as 3 for classes 0 to 2.
func (s *sample) compareLabels(column int) {
	var spelt []string
	for _, label := range s.labels {
		spelt = append(spelt, s.plan.spelling[label])
	}
	for _, value := range s.values[column] {
		if !table.IsMissing(value) && ml.MatchLabel(spelt, value) < 0 {
			s.Show(note.Notice("%s has %.60q in %s, but the classes are only %s.", s.file, value, s.names[column], phrase.Commas(spelt, 12)))
			return
		}
	}
}

// compareWhole warns if the predictions have fractions but the sample submission has only integers. If the sample has just
// one value, such as 0, that may be a dummy. Then it warns only if the training targets look like integers too.
func (s *sample) compareWhole(column int) {
	hasFraction := func(x float64) bool { return x != math.Trunc(x) }
	isOther := func(cell string) bool { _, err := strconv.Atoi(cell); return err != nil }
	values, card := s.values[column], s.card.Number
	if len(values) == 0 || slices.ContainsFunc(values, isOther) || !slices.ContainsFunc(s.written.numbers, hasFraction) {
		return
	}
	learntWhole := card != nil && card.Min < card.Max && !slices.ContainsFunc([]float64{card.Min, card.Typical, card.Max}, hasFraction)
	if learntWhole || len(values) > 1 {
		s.Show(note.Notice("%s has integers in %s, but the predictions are fractional. Round them if the competition requires integers.", s.file, s.names[column]))
	}
}

// compareMagnitude warns if the predictions are 100 times larger or smaller than the numbers in the sample submission. It
// ignores numbers there with one significant digit, such as 0, 0.5 or 100, which are usually dummies.
func (s *sample) compareMagnitude(column int) {
	var wanted []float64
	for _, cell := range s.values[column] {
		if x, err := parseNumber(cell); err == nil && strings.Contains(strconv.FormatFloat(x, 'e', -1, 64), ".") {
			wanted = append(wanted, x)
		}
	}
	if wanted == nil || s.written.numbers == nil {
		return
	}
	want, got := floats.Norm(wanted, 1)/float64(len(wanted)), floats.Norm(s.written.numbers, 1)/float64(len(s.written.numbers))
	inRange := slices.Min(s.written.numbers) <= want && want <= slices.Max(s.written.numbers) // want is tiny if the target is centred on 0
	if max(want, got) >= 100*min(want, got) && !inRange {
		const text = "the predictions are around %s, but %s has values around %s. Was the target log-transformed, or in another unit?"
		s.Show(note.Notice(text, ml.Thousands(ml.Round(got, got)), s.file, ml.Thousands(ml.Round(want, want))))
	}
}
