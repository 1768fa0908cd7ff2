package batch

import (
	"fmt"
	"io"
	"os"
	"strconv"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/output"
)

// countFinished returns the number of rows in a finished Parquet output. It fails unless they are those of the input.
func countFinished(in *source, out target, l resumableLayout) (rows int, err error) {
	if err := out.fileAt(out.path, output.Resumed).Check(); err != nil {
		return 0, err
	}
	file, err := os.Open(out.path)
	if err != nil {
		return 0, err
	}
	defer file.Close()
	saved, err := tablefile.Open(file, tablefile.Layout{Streamed: true})
	if err != nil {
		return 0, fmt.Errorf("%s: %w", out.path, err)
	}
	if !saved.IsParquet() {
		const text = "cannot resume %s: it is no Parquet file. If it is CSV, rename it to end in .csv, and resume that"
		return 0, fmt.Errorf(text, out.path)
	}
	copied, ok := l.restoreParquet(saved.Header())
	for ; ok; rows++ {
		got, savedErr := saved.NextRaw()
		want, err := in.rows.NextRaw()
		if err == io.EOF && savedErr == io.EOF {
			return rows, nil
		}
		ok = err == nil && savedErr == nil
		for i, k := range copied {
			ok = ok && (k < 0 || isSavedAs(want[k], got[i], in.forms[k]))
		}
	}
	return 0, fmt.Errorf(notMadeFrom, out.path, in.file.path)
}

// isSavedAs reports whether the raw value of an input column with some form can have become this one in a Parquet
// output.
func isSavedAs(raw, saved ml.Value, form table.Form) bool {
	if raw == saved {
		return true
	}
	cell := plainCell(table.FormatRaw(raw), form)
	if saved.IsUnknown() {
		return table.IsMissingNumber(cell)
	}
	x, err := strconv.ParseFloat(cell, 64)
	return cell == table.FormatRaw(saved) || err == nil && saved == ml.Number(x)
}
