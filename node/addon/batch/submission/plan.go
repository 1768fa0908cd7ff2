package submission

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"caucus/internal/phrase"
	"caucus/ml"
	"caucus/ml/dataset"
	"caucus/node/note"
)

// RowNumber is the source of a column that is filled with consecutive row numbers.
const RowNumber = -1

// A plan converts a row of the node's reply to the format of the sample submission. A reply row has the input columns,
// then each label's probability, then the prediction.
type plan struct {
	source     []int                    // for each output column, the index of the reply column to copy, or RowNumber
	inputs     int                      // number of input columns
	prediction int                      // index of the prediction in a reply row
	spelling   map[string]string        // maps each label to its spelling in the sample submission
	imageName  func(path string) string // turns an image's path into its name in the output; nil if no column needs it
	hasCommas  bool                     // the sample submission uses decimal commas, as in 0,5
}

// Plan decides what fills each column of the submission: an input column, an image's name, the row number, the
// prediction, or a label's probability. header has the input's column names.
func (w *Writer) Plan(header, labels []string) error {
	s := w.sample
	roles := w.assignRoles(header, labels)
	w.plan = plan{source: roles.copied, inputs: len(header), prediction: len(header) + len(labels)}
	var numbered []string
	for i, name := range s.names {
		k, isLabel := roles.ofLabel[i]
		switch {
		case roles.copied[i] >= 0 || i == roles.answer:
		case isLabel:
			w.plan.source[i] = w.plan.inputs + k
			numbered = append(numbered, name+" for "+labels[k])
		case w.plan.imageName == nil && s.imageNamer(i) != nil:
			w.plan.source[i] = 0
			w.plan.imageName = s.imageNamer(i)
		default:
			if err := w.planRowNumbers(i); err != nil {
				return err
			}
		}
		isPredicted := isLabel || i == roles.answer
		if isPredicted && s.separator != ',' && slices.ContainsFunc(s.values[i], hasDecimalComma) {
			w.plan.hasCommas = true
		}
	}
	if roles.inOrder {
		const text = "The sample's columns are numbered differently from the classes. The probabilities are in %s."
		w.show(note.Status(text, phrase.Commas(numbered, 12)))
	}
	if roles.answer < 0 {
		return nil
	}
	k, err := w.planAnswer(s.names[roles.answer], s.values[roles.answer])
	w.plan.source[roles.answer] = w.plan.inputs + k
	return err
}

func hasDecimalComma(cell string) bool { return isFraction(cell) && strings.Contains(cell, ",") }

// planRowNumbers plans to generate row numbers for an ID column that the input file lacks. It fails unless the sample
// submission has consecutive integers in that column.
func (w *Writer) planRowNumbers(column int) error {
	s := w.sample
	name := s.names[column]
	first, counts := s.countsFrom(column)
	if !counts || !s.isID(column) || s.folder != nil { // images in a folder have no order to number them by
		return s.unknownColumn(column)
	}
	if other := s.columnWithNumbers(first); other >= 0 && name != "" { // the input has these IDs under another name
		const text = "%s needs a column %q, which your file seems to call %q. Use the same name in both files"
		return fmt.Errorf(text, s.file, name, s.input.names[other])
	}
	w.plan.source[column] = RowNumber
	w.show(note.Status("Your file has no column %q, so the rows are numbered from %d, as in %s.", name, first, s.file))
	return nil
}

// columnWithNumbers returns the index of an input column that looks like the sample submission's row numbers, or -1.
// Such a column is not a feature, and has unique integers from first upwards, in any order.
func (s *Sample) columnWithNumbers(first int) int {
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
func (s *Sample) unknownColumn(column int) error {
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

// planAnswer decides what fills the submission's answer column: a probability if the sample submission has fractions
// there, and otherwise the prediction. If the sample has only a constant such as 0, --probabilities asks for the
// probability. The result is the index of that value in the node's reply row, where 0 is the first cell after the input
// columns.
func (w *Writer) planAnswer(name string, values []string) (int, error) {
	labels := w.sample.labels
	isBinary := len(labels) == 2
	isProbability := func(v string) bool { return isFraction(v) && (isBinary || !slices.Contains(labels, v)) }
	hasFractions := slices.ContainsFunc(values, isProbability)
	isRequested := w.wantsProbabilities && len(values) == 1
	switch {
	case len(labels) == 0: // the team predicts a number
	case isBinary && (hasFractions || isRequested):
		w.show(note.Status("%s has the probability of %s.", name, labels[1]))
		return 1, nil
	case hasFractions:
		const text = "%s has probabilities in %s, but there are %d classes: it needs one column per class (%s)"
		return 0, fmt.Errorf(text, w.sample.file, name, len(labels), phrase.Commas(labels, 12))
	default:
		if err := w.planSpelling(name, values); err != nil {
			return 0, err
		}
	}
	w.show(note.Status("%s has the prediction.", name))
	return len(labels), nil
}

// planSpelling spells the labels as the values of the answer column do: in their case, or as 0 and 1. It fails if the
// values are no labels.
func (w *Writer) planSpelling(name string, values []string) error {
	labels := w.sample.labels
	var restyle func(label string) string
	for _, value := range values {
		if k := ml.MatchLabel(labels, value); k >= 0 {
			restyle = styleOf(labels[k], value)
		}
	}
	areBits := !slices.ContainsFunc(values, func(v string) bool { return v != "0" && v != "1" })
	w.plan.spelling = map[string]string{}
	for i, label := range labels {
		switch {
		case restyle != nil:
			w.plan.spelling[label] = restyle(label)
		case len(labels) == 2 && areBits:
			w.plan.spelling[label] = strconv.Itoa(i)
			w.show(note.Status("In %s, %d means %s.", name, i, label))
		case len(values) == 0 || values[0] == "":
			w.plan.spelling[label] = label
		default:
			const text = "%s has %q in %s, but the classes are %s"
			return fmt.Errorf(text, w.sample.file, values[0], name, phrase.Commas(labels, 12))
		}
	}
	return nil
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
