package tablefile

import (
	"fmt"
	"io"

	"caucus/ml/table"
)

// A typedSource knows which of its cells are numbers.
type typedSource interface {
	NextRaw() ([]table.Value, error)
}

// NextRaw is like Next, but returns raw values (see table.FormatRaw), which the caller may keep.
func (t *Reader) NextRaw() ([]table.Value, error) {
	if source, ok := t.source.(typedSource); ok {
		return source.NextRaw()
	}
	cells, err := t.Next()
	raw := make([]table.Value, len(cells))
	for i, cell := range cells {
		raw[i] = table.Text(cell)
	}
	return raw, err
}

// FromRaw returns a reader of rows that NextRaw has returned.
func FromRaw[Row ~[]table.Value](header []string, rows []Row) (*Reader, error) {
	if len(header) > maxColumns {
		return nil, fmt.Errorf("the table has %d columns; the limit is %d", len(header), maxColumns)
	}
	for _, row := range rows {
		if len(row) != len(header) {
			return nil, fmt.Errorf("the table has %d columns, but %d names", len(row), len(header))
		}
	}
	t := &Reader{layout: Layout{Clean: true}, separator: ',', source: &rawRows[Row]{rows}}
	t.setNames(header, nil)
	return t, nil
}

type rawRows[Row ~[]table.Value] struct{ rows []Row }

func (r *rawRows[Row]) NextRaw() ([]table.Value, error) {
	if len(r.rows) == 0 {
		return nil, io.EOF
	}
	raw := r.rows[0]
	r.rows = r.rows[1:]
	return raw, nil
}

func (r *rawRows[Row]) next() row {
	raw, err := r.NextRaw()
	return row{cells: table.AppendFormatted(make([]string, 0, len(raw)), raw), err: err}
}
