package tablefile

import (
	"encoding/csv"
	"io"
	"strings"
)

// Part returns the next chunk of rows as CSV with a header, and its row count, which is 0 at the end of the file. The chunk
// ends when it reaches the given number of rows or bytes.
func (t *Reader) Part(maxRows, bytes int) (text string, rows int, err error) {
	var b strings.Builder
	w := csv.NewWriter(&b)
	w.Comma = t.separator
	for w.Write(t.header); rows < maxRows && b.Len() < bytes; rows++ {
		cells, err := t.Next()
		if err == io.EOF {
			break
		}
		if err != nil {
			return "", rows, err
		}
		if len(cells) == 1 && cells[0] == "" {
			w.Flush()
			b.WriteString(`""`) // an empty line would be skipped
		}
		w.Write(cells)
	}
	w.Flush()
	return b.String(), rows, nil
}
