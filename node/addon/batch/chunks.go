package batch

import (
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
	rows     int // of the next chunk

	ahead     string // lines that begin the next chunk
	aheadRows int
}

func newChunker(in *tablefile.Reader, card api.Card, forms []table.Form) *chunker {
	c := &chunker{in: in, isImages: card.IsPictures(), rows: chunkRows}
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

// next returns the next chunk as CSV with a header, and its row count, which is 0 at the end of the file.
func (c *chunker) next() (text string, rows int, err error) {
	if c.isImages {
		return c.in.Part(picturesPerRequest, chunkBytes)
	}
	header, _, _ := c.in.Part(0, 0) // reads no row, so it cannot fail
	part, rows, err := c.in.Part(c.rows-c.aheadRows, chunkBytes-len(c.ahead))
	if err != nil {
		return "", 0, err
	}
	text, rows = header+c.ahead+strings.TrimPrefix(part, header), c.aheadRows+rows

	shortRest := min(restRows, c.rows)
	c.rows = min(2*c.rows, chunkRows)
	ahead, aheadRows, err := c.in.Part(shortRest, restBytes)
	if err != nil {
		return "", 0, err
	}
	lines := strings.TrimPrefix(ahead, header)
	if aheadRows < shortRest && len(ahead) < restBytes {
		c.ahead, c.aheadRows = "", 0
		return text + lines, rows + aheadRows, nil
	}
	c.ahead, c.aheadRows = lines, aheadRows
	return text, rows, nil
}
