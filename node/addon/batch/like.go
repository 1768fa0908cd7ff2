package batch

import (
	"cmp"
	"encoding/csv"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/dataset"
)

// A plan converts a row of the node's reply to the format of the sample submission. A reply row has the input columns, then
// each label's probability, then the prediction.
type plan struct {
	source             []int                    // for each output column, the index of the reply column to copy, or rowNumber
	inputs, prediction int                      // number of input columns; index of the prediction in a reply row
	spelling           map[string]string        // maps each label to its spelling in the sample submission
	imageName          func(path string) string // turns an image's path into its name in the output; nil if no column needs it
	hasCommas          bool                     // the sample submission uses decimal commas, as in 0,5
}

// rowNumber in plan.source marks a column that is filled with consecutive row numbers.
const rowNumber = -1

// makePlan decides what fills each column of the submission: an input column, an image's name, the row number, the
// prediction, or a label's probability. header has the input's column names.
func (s *sample) makePlan(header, labels []string) error {
	s.labels = labels
	l := s.layout(header)
	s.plan = plan{source: l.copied, inputs: len(header), prediction: len(header) + len(labels)}
	s.written.idColumns = s.idColumns(l)
	var numbered []string
	for i, name := range s.names {
		k, isLabel := l.ofLabel[i]
		switch {
		case l.copied[i] >= 0 || i == l.answer:
		case isLabel:
			s.plan.source[i] = s.plan.inputs + k
			numbered = append(numbered, name+" for "+labels[k])
		case s.plan.imageName == nil && s.imageNamer(i) != nil:
			s.plan.source[i], s.plan.imageName = 0, s.imageNamer(i)
		default:
			if err := s.numberRows(i); err != nil {
				return err
			}
		}
		if isLabel || i == l.answer {
			s.plan.hasCommas = s.plan.hasCommas || s.separator != ',' && slices.ContainsFunc(s.values[i], hasDecimalComma)
		}
	}
	if l.inOrder {
		s.Say("The sample's columns are numbered differently from the classes. The probabilities are in %s.", phrase.Commas(numbered, 12))
	}
	if l.answer < 0 {
		return nil
	}
	k, err := s.planAnswer(s.names[l.answer], s.values[l.answer])
	s.plan.source[l.answer] = s.plan.inputs + k
	return err
}

func hasDecimalComma(cell string) bool { return isFraction(cell) && strings.Contains(cell, ",") }

// numberRows plans to generate row numbers for an ID column that the input file lacks. It fails unless the sample
// submission has consecutive integers in that column.
func (s *sample) numberRows(column int) error {
	name := s.names[column]
	first, counts := s.countsFrom(column)
	if !counts || !s.isID(column) || s.folder != nil { // images in a folder have no order to number them by
		return s.unknownColumn(column)
	}
	if other := s.columnWithNumbers(first); other >= 0 && name != "" { // the input seems to have these IDs under another name
		const text = "%s needs a column %q, which your file seems to call %q. Use the same name in both files"
		return fmt.Errorf(text, s.file, name, s.input.names[other])
	}
	s.plan.source[column] = rowNumber
	s.Say("Your file has no column %q, so the rows are numbered from %d, as in %s.", name, first, s.file)
	return nil
}

// columnWithNumbers returns the index of an input column that looks like the sample submission's row numbers, or -1. Such a
// column is not a feature, and has unique integers from first upwards, in any order.
func (s *sample) columnWithNumbers(first int) int {
	isOther := func(cell string) bool {
		n, err := strconv.Atoi(cell)
		return err != nil || n < first || s.rows < sampleRows && n >= first+max(s.rows, s.input.rows)
	}
	for j := 0; s.input != nil && j < len(s.input.names); j++ {
		if s.input.isUnique(j) && s.card.Find(s.input.names[j]) < 0 && !slices.ContainsFunc(s.input.values[j], isOther) {
			return j
		}
	}
	return -1
}

// unknownColumn returns an error with advice for a column of the sample submission that cannot be filled.
func (s *sample) unknownColumn(column int) error {
	name := s.names[column]
	wants := fmt.Sprintf("%s needs a column %q, which is neither in your file nor a class", s.file, name)
	switch {
	case name == "":
		return fmt.Errorf("%s has an unnamed column, and your file has none. In pandas, save it with index=False", s.file)
	case dataset.IsIDName(name) || s.isID(column) && s.isUnique(column):
		if len(s.values[column]) > 0 {
			wants += fmt.Sprintf(". Its first cell is %.60q", s.values[column][0])
		}
		return fmt.Errorf("%s. Add it to your file, or use the same name in both files", wants)
	case len(s.labels) > 0:
		wants += ". The classes are " + phrase.Commas(s.labels, 12)
	}
	target := cmp.Or(s.card.Target, "one column")
	advice := fmt.Sprintf("If it is also for %s: make one sample per prediction column, and merge the results.", target)
	if len(s.labels) == 2 {
		advice += " Add --probabilities where you need these."
	}
	const second = "If %[2]s is a second target: a team predicts only %[1]s. Remove %[2]s from the sample. " +
		"Predict it in another run with --label %[2]q --drop %[1]q, and merge the two files"
	return fmt.Errorf("%s.\n%s\n%s", wants, advice, fmt.Sprintf(second, target, name))
}

// planAnswer decides what fills the submission's answer column: a probability if the sample submission has fractions there,
// and otherwise the prediction. If the sample has only a constant such as 0, --probabilities asks for the probability. The
// result is the index of that value in the node's reply row, where 0 is the first cell after the input columns.
func (s *sample) planAnswer(name string, values []string) (int, error) {
	labels := s.labels
	if len(labels) == 0 { // the team predicts a number
		s.Say("%s has the prediction.", name)
		return 0, nil
	}
	hasFractions := slices.ContainsFunc(values, func(v string) bool { return isFraction(v) && (len(labels) == 2 || !slices.Contains(labels, v)) })
	if hasFractions || s.probabilities && len(labels) == 2 && len(values) == 1 {
		if len(labels) != 2 {
			return 0, fmt.Errorf("%s has probabilities in %s, but there are %d classes: it needs one column per class (%s)", s.file, name, len(labels), phrase.Commas(labels, 12))
		}
		s.Say("%s has the probability of %s.", name, labels[1])
		return 1, nil
	}
	s.plan.spelling = map[string]string{}
	restyle := func(label string) string { return label }
	known := false
	for _, value := range values {
		if k := ml.MatchLabel(labels, value); k >= 0 {
			known, restyle = true, styleOf(labels[k], value)
		}
	}
	for i, label := range labels {
		s.plan.spelling[label] = restyle(label)
		if !known && len(labels) == 2 && !slices.ContainsFunc(values, func(v string) bool { return v != "0" && v != "1" }) {
			s.plan.spelling[label] = strconv.Itoa(i)
			s.Say("In %s, %d means %s.", name, i, label)
			known = i == 1
		}
	}
	if !known && len(values) > 0 && values[0] != "" {
		return 0, fmt.Errorf("%s has %q in %s, but the classes are %s", s.file, values[0], name, phrase.Commas(labels, 12))
	}
	s.Say("%s has the prediction.", name)
	return len(labels), nil
}

// styleOf returns the case conversion that turns label into value: title case for TRUE and True, for example.
func styleOf(label, value string) func(string) string {
	title := func(s string) string { return strings.ToUpper(s[:1]) + strings.ToLower(s[1:]) }
	for _, style := range []func(string) string{strings.Clone, strings.ToLower, strings.ToUpper, title} {
		if style(label) == value {
			return style
		}
	}
	return strings.Clone
}

// write writes rows of the node's reply in the sample submission's format, preceded by the header if first is set.
func (s *sample) write(out io.Writer, rows [][]string, first bool) error {
	w := csv.NewWriter(out)
	w.Comma = s.separator
	if first {
		w.Write(s.names)
	}
	for _, answers := range rows {
		row := make([]string, len(s.names))
		for i := range row {
			row[i] = s.cell(i, answers)
		}
		s.written.add(row, answers[s.plan.prediction])
		if len(row) == 1 && row[0] == "" { // CSV readers skip empty lines, which would shift the later rows
			row[0] = "NA"
		}
		w.Write(row)
	}
	w.Flush()
	return w.Error()
}

// cell returns the value of one output column, given a row of the node's reply.
func (s *sample) cell(column int, answers []string) string {
	p := &s.plan
	switch k := p.source[column]; {
	case k == rowNumber:
		first, _ := strconv.Atoi(s.values[column][0])
		return strconv.Itoa(first + s.written.rows)
	case k == 0 && p.imageName != nil:
		return p.imageName(answers[k])
	case k < p.inputs:
		return answers[k]
	case k == p.prediction && p.spelling != nil:
		return cmp.Or(p.spelling[answers[k]], answers[k])
	case p.hasCommas:
		return strings.Replace(answers[k], ".", ",", 1)
	default: // a number or probability: the node may have used the input's decimal comma, but the sample has points
		return strings.Replace(answers[k], ",", ".", 1)
	}
}
