package score

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/ml/picture"
	"caucus/ml/table"
)

// A sample is a file that shows how answers should look, such as the sample submission of a contest.
type sample struct {
	Screen
	file            string
	names           []string
	values          [][]string // the different ones in each column
	rows            int
	separator       rune
	source          []int             // for each column, the one of the answers that it gets
	own, prediction int               // in the answers: how many columns are from the file, and which has the prediction
	spelling        map[string]string // of the predictions
	card            ml.Card
	probabilities   bool                     // were asked for
	labels          []string                 // none if the team predicts a number
	folder          []picture.File           // if a folder is asked
	asked           *sample                  // the first rows of the file; nil if it can be read only once
	pictureName     func(path string) string // if a column names its pictures
	numbers         []float64                // the first predictions, as far as they are numbers
}

const (
	sampleRows = 10_000 // are looked at. The rest looks the same
	mostValues = 100    // are kept of a column
)

func readSample(path string, layout table.Layout) (*sample, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := table.Open(file, layout)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s := &sample{file: path, names: rows.Header(), values: make([][]string, len(rows.Names())), separator: rows.Separator()}
	for ; s.rows < sampleRows; s.rows++ {
		cells, err := rows.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for i, cell := range cells {
			if len(s.values[i]) < mostValues && !slices.Contains(s.values[i], cell) {
				s.values[i] = append(s.values[i], strings.Clone(cell))
			}
		}
	}
	return s, nil
}

// isPlaceholder reports whether a column has answers in the sample, and just one other value in the asked file, or none.
func (s *sample) isPlaceholder(column int) bool {
	if s.asked == nil || !s.hasAnswers(column) {
		return false
	}
	i := ml.FindName(s.asked.names, s.names[column])
	if i < 0 || len(s.asked.values[i]) != 1 {
		return false
	}
	filler := ml.Parse(s.asked.values[i][0]).String()
	return !slices.ContainsFunc(s.values[column], func(cell string) bool { return ml.Parse(cell).String() == filler })
}

// copied returns for each column of the sample which one of the file it gets, or -1. The file may have the columns
// for the answers, too, with placeholders: those are never copied.
func (s *sample) copied(header, labels []string) (places []int) {
	s.labels = labels
	target, ofLabels := ml.FindName(s.names, s.card.Target), s.labelColumns(labels)
	hasID := false
	for i, name := range s.names {
		place := ml.FindName(header, name)
		if _, isLabel := ofLabels[i]; i == target || isLabel && len(ofLabels) > 1 { // one alone may be id, for Indonesian
			place = -1
		}
		places, hasID = append(places, place), hasID || place >= 0 && s.isID(i)
	}
	free := s.answerColumn(func(i int) bool { return places[i] < 0 })
	if target >= 0 || len(ofLabels) > 1 || free >= 0 && (!s.isID(free) || hasID && s.hasAnswers(free)) {
		return places
	}
	// The file has all columns, or lacks only one that may be an id. If it looks like answers and comes last, it is none.
	placeholder := s.answerColumn(s.isPlaceholder)
	best := s.answerColumn(func(int) bool { return true })
	switch isLast := free == len(s.names)-1; {
	case placeholder >= 0:
		places[placeholder] = -1
	case isLast && s.hasAnswers(free) && len(s.values[best]) > 1:
	case free < 0 || !s.isID(best) && s.hasAnswers(best):
		places[best] = -1
	}
	return places
}

// labelColumns returns the label of each column that is named like one, also behind a prefix.
func (s *sample) labelColumns(labels []string) map[int]int {
	columns, prefix := map[int]int{}, s.prefix(labels)
	for i, name := range s.names {
		if k := ml.FindName(labels, strings.TrimPrefix(name, prefix)); k >= 0 {
			columns[i] = k
		}
	}
	return columns
}

// prefix returns what stands before the labels, if several columns have one: Status_ in Status_C and Status_D.
func (s *sample) prefix(labels []string) string {
	seen, features := map[string]bool{}, ml.Names(s.card.Columns)
	for _, name := range s.names {
		for _, label := range labels {
			if prefix, ok := strings.CutSuffix(name, label); ok && ml.FindName(features, name) < 0 {
				if seen[prefix] {
					return prefix
				}
				seen[prefix] = true
			}
		}
	}
	return ""
}

// answerColumn returns the free column that is named like the target, else the last free one, or -1. An id comes last.
func (s *sample) answerColumn(isFree func(column int) bool) int {
	if i := ml.FindName(s.names, s.card.Target); i >= 0 && isFree(i) {
		return i
	}
	found := -1
	for i := range s.names {
		if isFree(i) && (found < 0 || s.isID(found) || !s.isID(i)) {
			found = i
		}
	}
	return found
}

// isID reports whether a column names the rows of the sample: its name says so, it counts them, or it has no answers.
// A column with one value is a placeholder, whatever its name.
func (s *sample) isID(column int) bool {
	name, varies := s.names[column], s.rows < 2 || len(s.values[column]) > 1
	return name == "" || s.pictureNamer(column) != nil || varies && (dataset.IDName.MatchString(name) || s.counts(column) || !s.hasAnswers(column))
}

// hasAnswers reports whether half of the values of a column could be answers, or stand in for them.
func (s *sample) hasAnswers(column int) bool {
	answers := 0
	for _, value := range s.values[column] {
		x, err := parseNumber(value)
		if err != nil {
			x, err = parseNumber(table.Form{}.Read(value).String()) // such as $1,200
		}
		if table.IsMissing(value) || err == nil && (len(s.labels) == 0 || 0 <= x && x <= 1) || ml.MatchLabel(s.labels, value) >= 0 {
			answers++
		}
	}
	return 2*answers >= len(s.values[column])
}

// counts reports whether a column goes up by one from each row to the next.
func (s *sample) counts(column int) bool {
	const leastRows = 5 // fewer may be made-up answers
	values := s.values[column]
	if len(values) < max(leastRows, min(s.rows, mostValues)) {
		return false
	}
	first, _ := parseNumber(values[0])
	for i, value := range values {
		if x, err := parseNumber(value); err != nil || x != first+float64(i) {
			return false
		}
	}
	return true
}

// pictureNamer returns how a column names the pictures of the folder, with or without their ending, or nil.
func (s *sample) pictureNamer(column int) func(path string) string {
	stem := func(path string) string { return strings.TrimSuffix(filepath.Base(path), filepath.Ext(path)) }
	for _, nameOf := range []func(string) string{filepath.Base, stem} {
		if slices.ContainsFunc(s.folder, func(f picture.File) bool { return slices.Contains(s.values[column], nameOf(f.Path)) }) {
			return nameOf
		}
	}
	return nil
}

// match finds out what each column of the sample wants: a column of the file, the name of a picture, the prediction,
// or the probability of a label. header has the columns of the file. The answers come behind them.
func (s *sample) match(header, labels []string) error {
	s.source, s.own, s.prediction = s.copied(header, labels), len(header), len(header)+len(labels)
	hasLabels := false
	for i, k := range s.labelColumns(labels) {
		if s.source[i] < 0 {
			s.source[i], hasLabels = s.own+k, true
		}
	}
	answer := s.answerColumn(func(i int) bool { return s.source[i] < 0 && (!hasLabels || !s.isID(i)) })
	for i, name := range s.names {
		switch {
		case s.source[i] >= 0 || i == answer:
		case s.pictureName == nil && s.pictureNamer(i) != nil:
			s.source[i], s.pictureName = 0, s.pictureNamer(i)
		case name == "":
			return fmt.Errorf("%s has a column without a name, and your file has none. In pandas, save it with index=False", s.file)
		default:
			return fmt.Errorf("%s wants a column %q, which is neither in your file nor a label. Give it the same name in both files", s.file, name)
		}
	}
	if answer < 0 {
		return nil
	}
	k, err := s.answer(s.names[answer], s.values[answer], labels)
	s.source[answer] = s.own + k
	return err
}

// answer chooses what the column for the answers gets: with fractions in the sample the probability of a label, else
// the prediction. A 0 in each row may stand for either. It returns the place behind the columns of the file.
func (s *sample) answer(name string, values, labels []string) (int, error) {
	if len(labels) == 0 { // the team predicts a number
		s.Say("%s has the prediction.", name)
		return 0, nil
	}
	hasFractions := slices.ContainsFunc(values, func(v string) bool { return isFraction(v) && (len(labels) == 2 || !slices.Contains(labels, v)) })
	if hasFractions || s.probabilities && len(labels) == 2 && len(values) == 1 {
		if len(labels) != 2 {
			return 0, fmt.Errorf("%s has fractions in %s, but there are %d labels: it needs a column for each of them", s.file, name, len(labels))
		}
		s.Say("%s has the probability of %s.", name, labels[1])
		return 1, nil
	}
	s.spelling = map[string]string{}
	restyle := func(label string) string { return label }
	known := false
	for _, value := range values {
		if k := ml.MatchLabel(labels, value); k >= 0 {
			known, restyle = true, styleOf(labels[k], value)
		}
	}
	for i, label := range labels {
		s.spelling[label] = restyle(label)
		if !known && len(labels) == 2 && !slices.ContainsFunc(values, func(v string) bool { return v != "0" && v != "1" }) {
			s.spelling[label] = strconv.Itoa(i)
			s.Say("In %s, %d means %s.", name, i, label)
			known = i == 1
		}
	}
	if !known && len(values) > 0 && values[0] != "" {
		return 0, fmt.Errorf("%s has %q in %s, but the labels are %s", s.file, values[0], name, strings.Join(labels, ", "))
	}
	s.Say("%s has the prediction.", name)
	return len(labels), nil
}

func isFraction(s string) bool {
	_, err := strconv.ParseFloat(s, 64)
	return err == nil && strings.Contains(s, ".")
}

// styleOf returns what makes value of label, such as True of TRUE, so that other labels get the same style.
func styleOf(label, value string) func(string) string {
	title := func(s string) string { return strings.ToUpper(s[:1]) + strings.ToLower(s[1:]) }
	for _, style := range []func(string) string{strings.Clone, strings.ToLower, strings.ToUpper, title} {
		if style(label) == value {
			return style
		}
	}
	return strings.Clone
}

// write writes answers as the sample wants them.
func (s *sample) write(out io.Writer, rows [][]string, first bool) error {
	w := csv.NewWriter(out)
	w.Comma = s.separator
	if first {
		w.Write(s.names)
	}
	for _, cells := range rows {
		row := make([]string, len(s.source))
		for i, k := range s.source {
			switch row[i] = cells[k]; {
			case k == 0 && s.pictureName != nil:
				row[i] = s.pictureName(cells[k])
			case k == s.prediction && s.spelling != nil:
				row[i] = cmp.Or(s.spelling[cells[k]], cells[k])
			case k >= s.own: // a number or a probability, which may have the decimal comma of the file
				row[i] = strings.Replace(cells[k], ",", ".", 1)
			}
		}
		if x, err := parseNumber(cells[s.prediction]); err == nil && len(s.numbers) < sampleRows {
			s.numbers = append(s.numbers, x)
		}
		if len(row) == 1 && row[0] == "" { // readers skip an empty line, and the next answers would move up
			row[0] = "NA"
		}
		w.Write(row)
	}
	w.Flush()
	return w.Error()
}

func parseNumber(cell string) (float64, error) {
	return strconv.ParseFloat(strings.Replace(cell, ",", ".", 1), 64)
}

// compareSize says if the predicted numbers are a hundred times larger or smaller than those of the sample. Numbers
// with one digit that counts, such as 0, 0.5 or 100, only fill a sample, and say nothing.
func (s *sample) compareSize() {
	column := slices.Index(s.source, s.prediction)
	var wanted []float64
	for _, cell := range s.values[column] {
		if x, err := parseNumber(cell); err == nil && strings.Contains(strconv.FormatFloat(x, 'e', -1, 64), ".") {
			wanted = append(wanted, x)
		}
	}
	if wanted == nil || s.numbers == nil {
		return
	}
	want, got := floats.Norm(wanted, 1)/float64(len(wanted)), floats.Norm(s.numbers, 1)/float64(len(s.numbers))
	areAround := slices.Min(s.numbers) <= want && want <= slices.Max(s.numbers) // as around a mean of nearly 0
	if max(want, got) >= 100*min(want, got) && !areAround {
		const text = "Note: the answers are around %s, but %s has numbers around %s. Has the team learnt a logarithm, or another unit?"
		s.Say(text, ml.Thousands(ml.Round(got, got)), s.file, ml.Thousands(ml.Round(want, want)))
	}
}
