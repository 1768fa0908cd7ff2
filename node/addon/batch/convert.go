package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strconv"

	"caucus/ml"
	"caucus/node/addon/batch/submission"
	"caucus/node/note"
	"caucus/node/output"
)

// A converter turns a complete CSV output into a workbook or a Parquet file.
type converter struct {
	csv     csvOutput
	in      *source
	columns *columns
	show    note.Sink
}

// save writes the output atomically in its final format, and removes the CSV file.
func (c converter) save(ctx context.Context, to target) error {
	write := c.writeWorkbook
	if to.format == parquetFormat {
		write = c.writeParquet
	}
	err := to.fileAt(to.path, output.Predictions).Save(func(file io.Writer) error { return write(ctx, file) })
	switch {
	case errors.Is(err, errNoFit):
		return fmt.Errorf("%w. %s has all predictions as CSV", err, c.csv.path)
	case err != nil:
		const rest = "has all predictions as CSV. To try again, run the same command with --resume"
		return fmt.Errorf("the %s is incomplete: %w. %s %s", to.format, err, c.csv.path, rest)
	}
	return os.Remove(c.csv.path)
}

// isVote reports whether a column of the replies has the prediction or a member's vote.
func (c converter) isVote(column int) bool {
	prediction := len(c.in.rows.Header()) + c.columns.predictionOffset()
	agreement := prediction + 1
	return column >= prediction && column != agreement
}

// sheetColumns returns the types of the final columns, as far as they are known without reading the cells.
func (c converter) sheetColumns(final []finalColumn) []sheetColumn {
	card := c.in.card
	isText := func(class string) bool { _, err := strconv.Atoi(class); return err != nil }
	hasTextClasses := slices.ContainsFunc(c.columns.classes(), isText)
	findFeature := ml.NameFinder(ml.Names(card.Columns))
	types := make([]sheetColumn, len(final))
	for i, column := range final {
		switch source := column.source; {
		case source == submission.RowNumber:
		case source >= len(c.in.rows.Header()):
			types[i] = sheetColumn{answer: true, text: hasTextClasses && c.isVote(source)}
		default:
			name := c.columns.header[source]
			feature := findFeature(name)
			isTextFeature := feature >= 0 && card.Columns[feature].Text
			isTextTarget := hasTextClasses && ml.ColumnKey(name) == ml.ColumnKey(card.Target)
			types[i] = sheetColumn{form: c.in.forms[source], text: isTextFeature || isTextTarget}
		}
	}
	return types
}
