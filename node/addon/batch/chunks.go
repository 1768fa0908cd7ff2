package batch

import (
	"strings"

	"caucus/ml/table"
)

const (
	chunkRows, chunkBytes = 5000, 1 << 19

	// A rest of the file that is below both limits joins the last chunk. Alone, it would be too short to show that its ids
	// belong to another table than a teammate's lent predictions.
	restRows, restBytes = 500, 1 << 17
)

// A chunker divides the input into requests.
type chunker struct {
	in       *table.Reader
	isImages bool

	ahead     string // lines that begin the next chunk
	aheadRows int
}

// next returns the next chunk as CSV with a header, and its row count, which is 0 at the end of the file.
func (c *chunker) next() (text string, rows int, err error) {
	if c.isImages {
		return c.in.Part(picturesPerRequest, chunkBytes)
	}
	header, _, _ := c.in.Part(0, 0) // reads no row, so it cannot fail
	part, rows, err := c.in.Part(chunkRows-c.aheadRows, chunkBytes-len(c.ahead))
	if err != nil {
		return "", 0, err
	}
	text, rows = header+c.ahead+strings.TrimPrefix(part, header), c.aheadRows+rows

	ahead, aheadRows, err := c.in.Part(restRows, restBytes)
	if err != nil {
		return "", 0, err
	}
	lines := strings.TrimPrefix(ahead, header)
	if aheadRows < restRows && len(ahead) < restBytes {
		c.ahead, c.aheadRows = "", 0
		return text + lines, rows + aheadRows, nil
	}
	c.ahead, c.aheadRows = lines, aheadRows
	return text, rows, nil
}
