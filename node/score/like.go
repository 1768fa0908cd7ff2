package score

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"
	"strings"

	"gonum.org/v1/gonum/floats"

	"caucus/ml"
	"caucus/ml/table"
)

// A sample is a file that shows how answers should look, such as the sample submission of a contest.
type sample struct {
	Screen
	file            string
	names           []string
	values          [][]string // the different ones in each column
	separator       rune
	source          []int             // for each column, the one of the answers that it gets
	own, prediction int               // in the answers: how many columns are from the file, and which has the prediction
	spelling        map[string]string // of the predictions
	numbers         []float64         // the first predictions, as far as they are numbers
}

// sampleRows is how many rows are looked at. The rest looks the same.
const sampleRows = 10_000

func readSample(path string) (*sample, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close()
	rows, err := table.Open(file, table.Layout{})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	s := &sample{file: path, names: rows.Header(), values: make([][]string, len(rows.Names())), separator: rows.Separator()}
	for range sampleRows {
		cells, err := rows.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		for i, cell := range cells {
			if len(s.values[i]) < 100 && !slices.Contains(s.values[i], cell) {
				s.values[i] = append(s.values[i], strings.Clone(cell))
			}
		}
	}
	return s, nil
}

// copied returns for each column of the sample which one of the file it gets, or -1 if it gets an answer.
func (s *sample) copied(header []string) (places []int) {
	for _, name := range s.names {
		places = append(places, ml.FindName(header, name))
	}
	if !slices.Contains(places, -1) { // the last one is what people should find out, also if their file has it
		places[len(places)-1] = -1
	}
	return places
}

// prefix returns what stands before the labels, if several columns have one: Status_ in Status_C and Status_D.
func (s *sample) prefix(labels []string) string {
	seen := map[string]bool{}
	for i, name := range s.names {
		for _, label := range labels {
			if prefix, ok := strings.CutSuffix(name, label); ok && s.source[i] < 0 {
				if seen[prefix] {
					return prefix
				}
				seen[prefix] = true
			}
		}
	}
	return ""
}

// match finds out what each column of the sample wants: a column of the file, the prediction, or the
// probability of a label. own is how many columns the file has. The others of header are answers.
func (s *sample) match(header []string, own int, labels []string) error {
	s.source = s.copied(header[:own])
	answers, prefix := 0, s.prefix(labels)
	for i, name := range s.names {
		if s.source[i] >= 0 {
			continue
		}
		answers++
		if k := ml.FindName(labels, strings.TrimPrefix(name, prefix)); k >= 0 {
			s.source[i] = own + k
			continue
		}
		if answers > 1 {
			return fmt.Errorf("%s wants a column %q, which is neither in your file nor a label: %s", s.file, name, strings.Join(labels, ", "))
		}
		k, err := s.answer(name, s.values[i], labels)
		if err != nil {
			return err
		}
		s.source[i] = own + k
	}
	s.own, s.prediction = own, own+len(labels)
	return nil
}

// answer chooses what the column for the answers gets: with fractions in the sample the probability of
// a label, else the prediction. It returns its place behind the columns of the file.
func (s *sample) answer(name string, values, labels []string) (int, error) {
	if len(labels) == 0 { // the team predicts a number
		s.Say("%s has the prediction.", name)
		return 0, nil
	}
	if slices.ContainsFunc(values, func(v string) bool { return isFraction(v) && (len(labels) == 2 || !slices.Contains(labels, v)) }) {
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
