package batch

import (
	"io"
	"math"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/table"
	"caucus/ml/tablefile"
	"caucus/node/api"
)

const (
	chunkRows, chunkBytes = 5000, 1 << 19

	// A rest of the file that is below both limits joins the last chunk. Alone, it would be too short to show that its ids
	// belong to another table than a teammate's lent predictions.
	restRows, restBytes = 500, 1 << 17

	// A model server may need a minute for a full chunk, so chunks double from this size, and progress shows at once. It
	// is above every ml.Card.MaxRows: a model with such a limit gets all of a file, or none of it.
	firstExternalRows = 128
)

// A chunker divides the input into requests.
type chunker struct {
	in       *tablefile.Reader
	isImages bool
	sendsRaw bool  // the predictor takes the raw values of Parquet, unlike apps and image models
	rows     int   // of the next chunk
	ahead    chunk // begins the next chunk

	peeked  *chunk // what hasRows has read, and next returns
	peekErr error
}

// A chunk is a run of input rows.
type chunk struct {
	raw         []ml.Row // of Parquet
	lines       string   // of other formats, as CSV without a header
	rows, bytes int
}

func (c chunk) plus(d chunk) chunk {
	return chunk{raw: append(c.raw, d.raw...), lines: c.lines + d.lines, rows: c.rows + d.rows, bytes: c.bytes + d.bytes}
}

func newChunker(in *tablefile.Reader, card api.Card, forms []table.Form) *chunker {
	c := &chunker{in: in, isImages: card.IsImageModel(), sendsRaw: card.ColumnarTable, rows: chunkRows}
	switch {
	case hasPercentages(card, forms): // their scale is chosen for each request, and the top of a sorted file misleads
	case card.External && card.ID != "":
		c.rows = restRows
	case card.External:
		c.rows = firstExternalRows
	}
	return c
}

func hasPercentages(card api.Card, forms []table.Form) bool {
	return slices.ContainsFunc(forms, func(f table.Form) bool { return f.Percent }) ||
		slices.ContainsFunc(card.Columns, func(c ml.Column) bool { return c.Form.Percent })
}

// hasRows reports whether next will return rows, and no error.
func (c *chunker) hasRows() bool {
	part, err := c.next()
	c.peeked = &part
	c.peekErr = err
	return err == nil && part.rows > 0
}

// next returns the next chunk, which has no rows at the end of the file.
func (c *chunker) next() (chunk, error) {
	if part := c.peeked; part != nil {
		c.peeked = nil
		return *part, c.peekErr
	}
	if c.isImages {
		return c.read(imagesPerRequest, chunkBytes)
	}
	part, err := c.read(c.rows-c.ahead.rows, chunkBytes-c.ahead.bytes)
	if err != nil {
		return chunk{}, err
	}
	part = c.ahead.plus(part)

	shortRest := min(restRows, c.rows)
	c.rows = min(2*c.rows, chunkRows)
	c.ahead, err = c.read(shortRest, restBytes)
	if c.ahead.rows < shortRest && len(c.header())+c.ahead.bytes < restBytes {
		part = part.plus(c.ahead)
		c.ahead = chunk{}
	}
	return part, err
}

// read reads rows until they reach one of the limits.
func (c *chunker) read(maxRows, maxBytes int) (part chunk, err error) {
	if !c.in.IsParquet() {
		text, rows, err := c.in.Part(maxRows, maxBytes)
		lines := strings.TrimPrefix(text, c.header())
		return chunk{lines: lines, rows: rows, bytes: len(lines)}, err
	}
	valueBytes := 20 // of a number as text
	if c.sendsRaw {
		valueBytes = 8
	}
	for ; part.rows < maxRows && part.bytes < maxBytes; part.rows++ {
		raw, err := c.in.NextRaw()
		if err == io.EOF {
			break
		}
		if err != nil {
			return chunk{}, err
		}
		part.raw = append(part.raw, raw)
		for _, v := range raw {
			part.bytes += max(valueBytes, v.TextSize()+len(`"",`))
		}
	}
	return part, nil
}

func (c *chunker) header() string {
	line, _, _ := c.in.Part(0, 0) // reads no row, so it cannot fail
	return line
}

// fill puts the rows of a chunk into a request.
func (c *chunker) fill(q *api.Table, part chunk) {
	switch {
	case part.raw == nil:
		q.CSV = c.header() + part.lines
	case c.sendsRaw:
		q.Header = c.in.Header()
		q.Raw = part.raw
	default: // neither call can fail: the rows are in memory, and have this header
		rows, _ := tablefile.FromRaw(c.in.Header(), part.raw)
		q.CSV, _, _ = rows.Part(math.MaxInt, math.MaxInt)
	}
}
