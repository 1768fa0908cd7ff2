package batch

import (
	"bufio"
	"context"
	"encoding/csv"
	"io"
	"os"
)

// readOutput returns a reader for the unmodified cells of a CSV output. start is the length of its byte order mark.
func readOutput(file *os.File, l layout) (r *csv.Reader, start int64, err error) {
	in := bufio.NewReader(fromStart(file))
	if first, _ := in.Peek(len(utf8BOM)); string(first) == utf8BOM {
		start = int64(len(first))
		in.Discard(len(first))
	}
	r = csv.NewReader(in)
	r.Comma, err = l.separator(file)
	return r, start, err
}

// fromStart returns a reader of a whole file, which has a position of its own.
func fromStart(file *os.File) io.Reader { return io.NewSectionReader(file, 0, 1<<62) }

// A csvOutput is a complete CSV output, which can be read several times.
type csvOutput struct {
	path   string
	layout layout
}

// withRows gives use a function that returns each line of the CSV output, and then io.EOF.
func (o csvOutput) withRows(ctx context.Context, use func(next func() ([]string, error)) error) error {
	file, err := os.Open(o.path)
	if err != nil {
		return err
	}
	defer file.Close()
	rows, _, err := readOutput(file, o.layout)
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

// eachRow calls do for each line of the CSV output. Line 1 is the header.
func (o csvOutput) eachRow(ctx context.Context, do func(line int, cells []string) error) error {
	return o.withRows(ctx, func(next func() ([]string, error)) error {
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
