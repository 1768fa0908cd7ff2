package batch

import (
	"encoding/csv"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"caucus/ml/tablefile"
)

// A plainLayout has the rows of the replies as they are.
type plainLayout struct {
	in          *source
	columns     *columns
	inputHeader []string // the columns that stand for the input in the output
}

func newPlainLayout(in *source, c *columns) plainLayout {
	return plainLayout{in: in, columns: c, inputHeader: in.rows.Header()}
}

// added returns the cells of a reply's row or header that follow the input's.
func (l plainLayout) added(row []string) []string { return row[len(l.in.rows.Header()):] }

// header returns the header of the output.
func (l plainLayout) header() []string {
	return slices.Concat(l.inputHeader, l.added(l.columns.header))
}

func (l plainLayout) begin(first reply) error {
	if first.Number && l.columns.hasProbabilities {
		return errors.New("regression has no class probabilities: leave out --probabilities")
	}
	return nil
}

func (l plainLayout) beginWithoutReply() error { return nil }

func (l plainLayout) format(r reply, withHeader bool) (string, error) {
	switch {
	case r.isBrief:
		return l.formatRows(len(r.rows), r.fullRow, withHeader), nil
	case withHeader:
		return r.Header + r.Rows, nil
	}
	return r.Rows, nil
}

// formatRows returns the first n results of row as CSV.
func (l plainLayout) formatRows(n int, row func(i int) []string, withHeader bool) string {
	var text strings.Builder
	w := csv.NewWriter(&text)
	if withHeader {
		w.Write(l.header())
	}
	for i := range n {
		w.Write(row(i))
	}
	w.Flush()
	return text.String()
}

func (l plainLayout) check() {}

func (l plainLayout) separator(file *os.File) (rune, error) {
	rows, err := tablefile.Open(fromStart(file), tablefile.Layout{Clean: true})
	if err != nil {
		return 0, fmt.Errorf("%s: %w", file.Name(), err)
	}
	return rows.Separator(), nil
}

func (l plainLayout) finalColumns() (final []finalColumn) {
	for i, name := range l.columns.header {
		final = append(final, finalColumn{name: name, source: i, cell: i})
	}
	return final
}

func (l plainLayout) spell(class string) string { return class }

func (l plainLayout) restore(header []string) (copied []int, ok bool) {
	inputs := min(len(l.inputHeader), len(header))
	if !slices.Equal(header[:inputs], l.inputHeader) {
		return nil, false
	}
	return indexes(inputs), l.columns.restore(l.in.rows.Header(), header[inputs:])
}

func (l plainLayout) restoreParquet(header []string) (copied []int, ok bool) {
	inputs := min(len(l.in.rows.Header()), len(header))
	hasColumn := func(prefix string) bool {
		return slices.ContainsFunc(header[inputs:], func(name string) bool { return strings.HasPrefix(name, prefix) })
	}
	hasInputs := slices.EqualFunc(header[:inputs], l.in.rows.Header(), strings.HasPrefix)
	return indexes(inputs), hasInputs && hasColumn("prediction") && hasColumn("agreement")
}

// indexes returns 0 to n-1.
func indexes(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

func (l plainLayout) skip(saved []string) (savedRow, error) {
	input, err := l.in.rows.Next()
	return savedRow{output: saved, prediction: l.columns.prediction(saved), input: input}, err
}

func (l plainLayout) locate(line int) string { return fmt.Sprintf(undoInEitherFile, line) }

const undoInEitherFile = "line %d: undo the change in either file"

// predictsAsSaved allows for a prediction that the user has corrected: a run that predicts another class also has
// other votes, or another agreement.
func (l plainLayout) predictsAsSaved(replied, saved []string) bool {
	if len(replied) != len(l.columns.header) { // the team has another task now
		return false
	}
	now := l.added(replied)
	old := saved[len(l.inputHeader):]
	prediction := l.columns.predictionOffset()
	areSame := func(from, to int) bool { return slices.EqualFunc(now[from:to], old[from:to], isSameResult) }
	return areSame(0, prediction) && (areSame(prediction, prediction+1) || areSame(prediction+1, len(now)))
}

func (l plainLayout) hasVotes() bool   { return true }
func (l plainLayout) hidesOrder() bool { return false }
