// Package columnar encodes a table by columns. Between a node and Caucus's Python package it replaces JSON rows, whose
// numbers cost more to format and parse than a model needs to predict them. python/caucus/_columnar.py is the other
// side.
//
//	{"rows": 2, "columns": [null, ["a", null], null], "meta": {...}} \n
//	the first null column:  2 × float64, little-endian; NaN is a missing value
//	the second null column: 2 × float64
//
// The first line is JSON. It has the cells of each column that is not only numbers, and in meta whatever else the
// message says.
package columnar

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"math"

	"caucus/ml"
)

// ContentType is the media type of a message.
const ContentType = "application/vnd.caucus.columnar"

const (
	numberSize = 8
	maxLength  = 1 << 20 // of a row or a column, each of which costs far more memory than a value
)

// A Column to encode has either Numbers or Cells.
type Column struct {
	Numbers []float64 // NaN is a missing value
	Cells   []any     // JSON scalars
}

type header[Cells any] struct {
	Rows    int     `json:"rows"`
	Columns []Cells `json:"columns"`
	Meta    any     `json:"meta,omitempty"`
}

// Encode returns a message with columns of the given number of rows. meta may be nil.
func Encode(rows int, columns []Column, meta any) ([]byte, error) {
	h := header[[]any]{Rows: rows, Meta: meta}
	numbers := 0
	for _, c := range columns {
		h.Columns = append(h.Columns, c.Cells)
		numbers += len(c.Numbers)
	}
	line, err := json.Marshal(h)
	if err != nil {
		return nil, err
	}
	message := make([]byte, 0, len(line)+1+numbers*numberSize)
	message = append(append(message, line...), '\n')
	for _, c := range columns {
		for _, x := range c.Numbers {
			message = binary.LittleEndian.AppendUint64(message, math.Float64bits(x))
		}
	}
	return message, nil
}

// Decode returns the rows of a message, of which there is at least one, and unmarshals its meta into meta unless that
// is nil. It allocates only for values that the message has.
func Decode(message []byte, meta any) ([]ml.Row, error) {
	line, numbers, _ := bytes.Cut(message, []byte("\n"))
	h := header[ml.Row]{Meta: meta}
	if err := json.Unmarshal(line, &h); err != nil {
		return nil, fmt.Errorf("the first line of a columnar message is invalid: %w", err)
	}
	if err := checkLengths(h, len(numbers)); err != nil {
		return nil, err
	}
	rows := ml.NewRows(h.Rows, len(h.Columns))
	for i, row := range rows { // by rows, which take four times the memory of the message
		at := i * numberSize
		for j, cells := range h.Columns {
			if cells != nil {
				row[j] = cells[i]
				continue
			}
			row[j] = ml.Number(math.Float64frombits(binary.LittleEndian.Uint64(numbers[at:])))
			at += h.Rows * numberSize
		}
	}
	return rows, nil
}

// checkLengths fails unless each column has h.Rows values. size is the number of bytes after the first line.
func checkLengths(h header[ml.Row], size int) error {
	if h.Rows < 1 || len(h.Columns) == 0 {
		return fmt.Errorf("the table has %d rows and %d columns: send at least one value", h.Rows, len(h.Columns))
	}
	for j, cells := range h.Columns {
		count := len(cells)
		if cells == nil {
			count = min(h.Rows, size/numberSize)
			size -= count * numberSize
		}
		if count != h.Rows {
			return fmt.Errorf("column %d has %d values, but the table has %d rows", j+1, count, h.Rows)
		}
	}
	if max(h.Rows, len(h.Columns)) > maxLength {
		return fmt.Errorf("the table has %d rows and %d columns: send at most %d of each", h.Rows, len(h.Columns), maxLength)
	}
	if size > 0 {
		return fmt.Errorf("%d bytes follow the last column of the table", size)
	}
	return nil
}
