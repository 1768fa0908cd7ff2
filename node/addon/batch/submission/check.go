package submission

import (
	"hash/maphash"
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
func (o *outputStats) add(row []string, prediction string) {
	o.addID(row)
	if prediction == "" {
		o.unanswered++
	}
	if x, err := table.ParseDecimal(prediction); err == nil && len(o.numbers) < sampleRows {
		o.numbers = append(o.numbers, x)
	}
}

// addID counts an output row and records only its ID.
func (o *outputStats) addID(row []string) {
	if o.rows == 0 {
		o.firstID = o.idOf(row)
	}
	o.rows++
	if o.idColumns != nil && o.rows <= maxIDs {
		o.ids = append(o.ids, maphash.String(idSeed, o.idOf(row)))
	}
}

func (o *outputStats) idOf(row []string) string {
	cells := make([]string, len(o.idColumns))
	for i, column := range o.idColumns {
		cells[i] = strings.TrimSpace(row[column])
	}
	return strings.Join(cells, ", ")
}

// Check compares the finished output with the sample submission, and warns of what a competition might reject.
func (w *Writer) Check() {
	s := w.sample
	w.compareRows()
	if n := w.written.unanswered; n > 0 {
		const text = "%s got no prediction. A competition may reject empty cells, so fill them in."
		w.show(note.Notice(text, ml.CountRows(n)))
	}
	column := slices.Index(w.plan.source, w.plan.prediction)
	switch {
	case column < 0:
	case len(s.labels) > 0:
		w.compareLabels(column)
	case !s.hasAnswers(column):
		const text = "the predictions are numbers, but %s has %.60q in %s."
		w.show(note.Notice(text, s.file, s.values[column][0], s.names[column]))
	default:
		w.compareMagnitude(column)
		w.compareWhole(column)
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
func (w *Writer) compareRows() {
	const fewRows = 5 // a sample submission this short only illustrates the format
	file := w.sample.file
	c, ok := w.sample.compareIDs(&w.written)
	if !ok {
		return
	}
	hasOtherCount := c.rows != w.written.rows && (c.rows > fewRows || c.rows > w.written.rows)
	if hasOtherCount {
		written := ml.Thousands(strconv.Itoa(w.written.rows))
		w.show(note.Notice("%s has %s, but your file has %s.", file, ml.CountRows(c.rows), written))
	}
	switch {
	case c.missing > 0 && c.missing == c.rows:
		const text = "the predictions have none of the ids of %s. Its first is %.80q, and yours is %.80q. " +
			"Format your ids as the sample does, or check that it is the right file."
		w.show(note.Notice(text, file, c.firstMissing, w.written.firstID))
	case c.missing > 0:
		missing := ml.Thousands(strconv.Itoa(c.missing))
		w.show(note.Notice("the predictions lack %s of the ids of %s, such as %.80q.", missing, file, c.firstMissing))
	case c.isMoved && c.rows == w.written.rows:
		const text = "the predictions have the ids of %s, but in the order of your file. " +
			"Some competitions require the sample's order."
		w.show(note.Notice(text, file))
	}
}

// compareIDs rereads the whole sample submission and compares its IDs with the output's. ok is false if it cannot be
// reread.
func (s *Sample) compareIDs(written *outputStats) (c rowComparison, ok bool) {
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
	sorted := slices.Sorted(slices.Values(written.ids))
	for cells, err := range rows.All() {
		if err != nil {
			return c, false
		}
		index := c.rows
		c.rows++
		if len(written.ids) < written.rows { // no IDs were recorded, or not all: only count the rows
			continue
		}
		id := written.idOf(cells)
		hash := maphash.String(idSeed, id)
		if index < len(written.ids) && written.ids[index] != hash {
			c.isMoved = true
		}
		if _, found := slices.BinarySearch(sorted, hash); found || strings.Trim(id, ", ") == "" {
			continue
		}
		if c.missing == 0 {
			c.firstMissing = id
		}
		c.missing++
	}
	return c, true
}

// compareLabels warns if the sample submission has a label that the team never predicts, such as 3 for classes 0 to 2.
func (w *Writer) compareLabels(column int) {
	s := w.sample
	var spelt []string
	for _, label := range s.labels {
		spelt = append(spelt, w.Spell(label))
	}
	for _, value := range s.values[column] {
		if !table.IsMissing(value) && ml.MatchLabel(spelt, value) < 0 {
			const text = "%s has %.60q in %s, but the classes are only %s."
			w.show(note.Notice(text, s.file, value, s.names[column], phrase.Commas(spelt, 12)))
			return
		}
	}
}

// compareWhole warns if the predictions have fractions but the sample submission has only integers. If the sample has
// just one value, such as 0, that may be a dummy. Then it warns only if the training targets look like integers too.
func (w *Writer) compareWhole(column int) {
	s := w.sample
	hasFraction := func(x float64) bool { return x != math.Trunc(x) }
	isOther := func(cell string) bool { _, err := strconv.Atoi(cell); return err != nil }
	values := s.values[column]
	areIntegers := len(values) > 0 && !slices.ContainsFunc(values, isOther)
	if !areIntegers || !slices.ContainsFunc(w.written.numbers, hasFraction) {
		return
	}
	target := s.card.Number
	hasWholeTargets := target != nil && target.Min < target.Max &&
		!slices.ContainsFunc([]float64{target.Min, target.Typical, target.Max}, hasFraction)
	if hasWholeTargets || len(values) > 1 {
		const text = "%s has integers in %s, but the predictions are fractional. " +
			"Round them if the competition requires integers."
		w.show(note.Notice(text, s.file, s.names[column]))
	}
}

// compareMagnitude warns if the predictions are 100 times larger or smaller than the numbers in the sample submission.
// It ignores numbers there with one significant digit, such as 0, 0.5 or 100, which are usually dummies.
func (w *Writer) compareMagnitude(column int) {
	var wanted []float64
	for _, cell := range w.sample.values[column] {
		x, err := table.ParseDecimal(cell)
		if err == nil && strings.Contains(strconv.FormatFloat(x, 'e', -1, 64), ".") {
			wanted = append(wanted, x)
		}
	}
	predicted := w.written.numbers
	if wanted == nil || predicted == nil {
		return
	}
	want := floats.Norm(wanted, 1) / float64(len(wanted))
	got := floats.Norm(predicted, 1) / float64(len(predicted))
	inRange := slices.Min(predicted) <= want && want <= slices.Max(predicted) // want is tiny for a target centred on 0
	if max(want, got) >= 100*min(want, got) && !inRange {
		const text = "the predictions are around %s, but %s has values around %s. " +
			"Was the target log-transformed, or in another unit?"
		w.show(note.Notice(text, ml.Thousands(ml.Round(got, got)), w.sample.file, ml.Thousands(ml.Round(want, want))))
	}
}
