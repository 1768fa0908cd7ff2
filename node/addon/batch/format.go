package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/internal/output"
	"caucus/node/note"
)

// A format is a file format of the output. All are written as CSV first.
type format string

const (
	csvFormat      format = ""
	workbookFormat format = "workbook"
	parquetFormat  format = "Parquet file"
)

// chooseFormat returns the format that the output's name asks for, or warns that it will be CSV.
func (f File) chooseFormat() format {
	switch extension := strings.ToLower(filepath.Ext(f.Save)); {
	case extension == ".xlsx":
		return workbookFormat
	case extension == ".parquet":
		return parquetFormat
	case slices.Contains([]string{".xls", ".ods", ".json", ".gz", ".zip"}, extension):
		f.Show(note.Notice("%s will be a CSV file, despite its name. The other formats are .xlsx and .parquet", f.Save))
	}
	return csvFormat
}

// csvPath returns the CSV file that predictions are appended to. For other formats, it is temporary.
func (j *job) csvPath() string {
	if j.format != csvFormat {
		return j.Save + ".part"
	}
	return j.Save
}

// convert saves the finished CSV output atomically in its final format, and removes the CSV file.
func (j *job) convert(ctx context.Context) error {
	write := j.writeWorkbook
	if j.format == parquetFormat {
		write = j.writeParquet
	}
	out := j.outputAt(j.Save, output.Predictions)
	switch err := out.Save(func(file io.Writer) error { return write(ctx, file) }); {
	case errors.Is(err, errNoFit):
		return fmt.Errorf("%w. %s has all predictions as CSV", err, j.csvPath())
	case err != nil:
		const rest = "has all predictions as CSV. To try again, run the same command with --resume"
		return fmt.Errorf("the %s is incomplete: %w. %s %s", j.format, err, j.csvPath(), rest)
	}
	return os.Remove(j.csvPath())
}

// withOutputRows gives use a function that returns each line of the CSV output, and then io.EOF.
func (j *job) withOutputRows(ctx context.Context, use func(next func() ([]string, error)) error) error {
	file, err := os.Open(j.csvPath())
	if err != nil {
		return err
	}
	defer file.Close()
	rows, _, err := j.readOutput(file)
	if err != nil {
		return err
	}
	rows.ReuseRecord = true
	return use(func() ([]string, error) {
		if ctx.Err() != nil {
			return nil, ctx.Err()
		}
		return rows.Read()
	})
}

// eachOutputRow calls do for each line of the CSV output. Line 1 is the header.
func (j *job) eachOutputRow(ctx context.Context, do func(line int, cells []string) error) error {
	return j.withOutputRows(ctx, func(next func() ([]string, error)) error {
		for line := 1; ; line++ {
			cells, err := next()
			if err == io.EOF {
				return nil
			}
			if err != nil {
				return err
			}
			if err := do(line, cells); err != nil {
				return err
			}
		}
	})
}
