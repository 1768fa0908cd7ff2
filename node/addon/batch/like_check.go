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

	"caucus/ml"
	"caucus/ml/table"
)

// written remembers enough of the rows that were written to hold them against the sample.
type written struct {
	idColumns  []int // of the sample: together they name a row
	rows       int
	unanswered int
	ids        []uint64  // the hash of each row's id, for at most mostIDs rows
	firstID    string    // of the first row
	numbers    []float64 // the first predictions, as far as they are numbers
}

// mostIDs limits the memory for the ids to 80 MB. Those of a longer file are not compared.
const mostIDs = 5_000_000

var idSeed = maphash.MakeSeed()

// add counts a row that has the columns of the sample.
func (w *written) add(row []string, prediction string) {
	w.addEarlier(row)
	if prediction == "" {
		w.unanswered++
	}
	if x, err := parseNumber(prediction); err == nil && len(w.numbers) < sampleRows {
		w.numbers = append(w.numbers, x)
	}
}

// addEarlier is add for a row that an earlier run has written.
func (w *written) addEarlier(row []string) {
	if w.rows == 0 {
		w.firstID = w.idOf(row)
	}
	if w.rows++; w.idColumns != nil && w.rows <= mostIDs {
		w.ids = append(w.ids, maphash.String(idSeed, w.idOf(row)))
	}
}

func (w *written) idOf(row []string) string {
	cells := make([]string, len(w.idColumns))
	for i, column := range w.idColumns {
		cells[i] = strings.TrimSpace(row[column])
	}
	return strings.Join(cells, ", ")
}

// idColumns returns the columns of the sample that name its rows. If none looks like an id, all that get no answers do.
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

// check holds the finished answers against the sample, and says what a contest would refuse.
func (s *sample) check() {
	s.compareRows()
	if n := s.written.unanswered; n > 0 {
		s.Say("Note: %s got no answer. A contest may refuse empty cells, so fill them in.", countRows(n))
	}
	column := slices.Index(s.plan.source, s.plan.prediction)
	switch {
	case column < 0:
	case len(s.labels) > 0:
		s.compareLabels(column)
	case !s.hasAnswers(column):
		s.Say("Note: the answers are numbers, but %s has %.60q in %s.", s.file, s.values[column][0], s.names[column])
	default:
		s.compareSize(column)
		s.compareWhole(column)
	}
}

// A rowComparison says how the rows of the sample differ from those that were written.
type rowComparison struct {
	rows        int // of the sample
	lacked      int // rows of the sample whose id was not written
	firstLacked string
	isMoved     bool // an id is in another row
}

// compareRows says if the answers have other ids than the sample, more or fewer rows, or another order.
func (s *sample) compareRows() {
	const fewRows = 5 // such a sample only shows the form
	c, ok := s.readAgain()
	if !ok {
		return
	}
	hasOtherCount := c.rows != s.written.rows && (c.rows > fewRows || c.rows > s.written.rows)
	if hasOtherCount {
		s.Say("Note: %s has %s, but your file has %s.", s.file, countRows(c.rows), thousands(s.written.rows))
	}
	switch {
	case c.lacked > 0 && c.lacked == c.rows:
		const text = "Note: the answers have none of the ids of %s. Its first is %.80q, and yours is %.80q. " +
			"Write them in your file as the sample does, or check that it is the right file."
		s.Say(text, s.file, c.firstLacked, s.written.firstID)
	case c.lacked > 0:
		s.Say("Note: the answers lack %s of the ids of %s, such as %.80q.", thousands(c.lacked), s.file, c.firstLacked)
	case c.isMoved && c.rows == s.written.rows:
		s.Say("Note: the answers have the ids of %s, but in the order of your file. Some contests want the order of the sample.", s.file)
	}
}

// readAgain reads all rows of the sample. It returns false if that fails, or if the sample is a pipe.
func (s *sample) readAgain() (c rowComparison, ok bool) {
	if info, err := os.Stat(s.file); err != nil || !info.Mode().IsRegular() {
		return c, false
	}
	file, err := os.Open(s.file)
	if err != nil {
		return c, false
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{})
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
		if len(w.ids) < w.rows { // there are no ids, or too many
			continue
		}
		id := w.idOf(cells)
		hash := maphash.String(idSeed, id)
		c.isMoved = c.isMoved || c.rows < len(w.ids) && w.ids[c.rows] != hash
		if _, found := slices.BinarySearch(sorted, hash); !found && strings.Trim(id, ", ") != "" {
			if c.lacked++; c.lacked == 1 {
				c.firstLacked = id
			}
		}
	}
}

// compareLabels says if the sample has a label that the team never answers, as when one of them counts from 1.
func (s *sample) compareLabels(column int) {
	var spelt []string
	for _, label := range s.labels {
		spelt = append(spelt, s.plan.spelling[label])
	}
	for _, value := range s.values[column] {
		if !table.IsMissing(value) && ml.MatchLabel(spelt, value) < 0 {
			s.Say("Note: %s has %.60q in %s, but the answers are only %s.", s.file, value, s.names[column], listOf(spelt))
			return
		}
	}
}

// compareWhole says if the answers have fractions, and the sample has none. A 0 in each row says that only if the
// model has learnt from whole numbers, as far as its card tells.
func (s *sample) compareWhole(column int) {
	hasFraction := func(x float64) bool { return x != math.Trunc(x) }
	isOther := func(cell string) bool { _, err := strconv.Atoi(cell); return err != nil }
	values, card := s.values[column], s.card.Number
	if len(values) == 0 || slices.ContainsFunc(values, isOther) || !slices.ContainsFunc(s.written.numbers, hasFraction) {
		return
	}
	learntWhole := card != nil && card.Min < card.Max && !slices.ContainsFunc([]float64{card.Min, card.Typical, card.Max}, hasFraction)
	if learntWhole || len(values) > 1 {
		s.Say("Note: %s has whole numbers in %s, and the answers have fractions. Round them if the contest wants whole numbers.", s.file, s.names[column])
	}
}

// compareSize says if the predicted numbers are a hundred times larger or smaller than those of the sample. Numbers
// with one digit that counts, such as 0, 0.5 or 100, only fill a sample, and say nothing.
func (s *sample) compareSize(column int) {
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
	areAround := slices.Min(s.written.numbers) <= want && want <= slices.Max(s.written.numbers) // as around a mean of nearly 0
	if max(want, got) >= 100*min(want, got) && !areAround {
		const text = "Note: the answers are around %s, but %s has numbers around %s. Has the team learnt a logarithm, or another unit?"
		s.Say(text, ml.Thousands(ml.Round(got, got)), s.file, ml.Thousands(ml.Round(want, want)))
	}
}
