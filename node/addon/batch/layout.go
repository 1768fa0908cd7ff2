package batch

import (
	"os"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile/parquetfile"
)

// A layout is the form of the rows in the CSV output: plain, compact, or a submission.
type layout interface {
	// begin receives the reply that has set the columns. It fails if the layout cannot hold them.
	begin(first reply) error
	// beginWithoutReply replaces begin if a resumed output was complete.
	beginWithoutReply() error
	// format returns the lines for a reply.
	format(r reply, withHeader bool) (string, error)
	// check tells the user what is doubtful about the complete output.
	check()

	// separator returns the cell separator of an output file.
	separator(file *os.File) (rune, error)
	// finalColumns returns the columns of a workbook or a Parquet file.
	finalColumns() []finalColumn
	// spell returns a class as the output has it.
	spell(class string) string

	resumableLayout
}

// A resumableLayout compares the output of an earlier run with the input. A later release may resume what this one has
// written, so the rows of a layout must not change.
type resumableLayout interface {
	// restore takes what it can of the columns from the header of the CSV output, and reports whether that fits the
	// input. copied[i] is the index in savedRow.input of the cell that output column i copies, or -1.
	restore(header []string) (copied []int, ok bool)
	// restoreParquet is like restore for a finished Parquet output, in which repeated names have a suffix.
	restoreParquet(header []string) (copied []int, ok bool)
	// skip reads the input row that belongs to the next row of the output.
	skip(saved []string) (savedRow, error)
	// locate says where a line of the output differs from the input, and what to do about it.
	locate(line int) string
	// predictsAsSaved reports whether a row of a reply has the results of a row of the output.
	predictsAsSaved(replied, saved []string) bool
	// hasVotes reports whether a row ends with the prediction, the agreement and the votes.
	hasVotes() bool
	// hidesOrder reports whether the input's rows have two plausible orders, and the output does not show its own.
	hidesOrder() bool
}

// A finalColumn is a column of a workbook or a Parquet file.
type finalColumn struct {
	name   string // empty to keep the name in a Parquet input
	source int    // index in a row of a reply, or submission.RowNumber
	cell   int    // index in a row of the CSV output, unless the column is copied from a Parquet input
}

// A savedRow is a row of an earlier run's output, with its input row.
type savedRow struct {
	output     []string
	prediction string   // empty if the output has only probabilities
	input      []string // the cells that stand for the input row in the output; the next row may overwrite them
	raw        ml.Row   // the input row, if input has only its checksum
}

// inputCells returns a copy of the input row as text.
func (r savedRow) inputCells() []string {
	if r.raw != nil {
		return table.AppendFormatted(nil, r.raw)
	}
	return slices.Clone(r.input)
}

// fullRow returns the output row with the input's cells in place of a checksum.
func (r savedRow) fullRow() []string {
	if r.raw != nil {
		return append(r.inputCells(), r.output[len(r.input):]...)
	}
	return r.output
}

// isCopy reports whether the output row has the cells of the input row. copied comes from resumableLayout.restore.
func (r savedRow) isCopy(copied []int) bool {
	for i, k := range copied {
		if k >= 0 && r.output[i] != strings.ReplaceAll(r.input[k], "\r\n", "\n") { // as csv.Reader does in quotes
			return false
		}
	}
	return true
}

// openForVotes opens the input, and returns the layout for an output with all columns of the replies.
func openForVotes(in *source, f format, c *columns) (layout, error) {
	if err := in.open(f.checkRows); err != nil {
		return nil, err
	}
	if f != parquetFormat || !in.rows.IsParquet() {
		return newPlainLayout(in, c), nil
	}
	if !in.card.IsImageModel() {
		if err := parquetfile.CheckCopy(in.rows); err != nil {
			return nil, err
		}
	}
	return newCompactLayout(in, c), nil
}
