package rowmatch

import (
	"crypto/sha256"
	"encoding/binary"
	"math"
	"strings"
	"time"

	"caucus/ml"
	"caucus/ml/table"
)

// InputHash hashes the values that a row has in the columns with the given indexes. Two people get the same hash for a
// row of a file, whether they read it with Caucus or with pandas. Reading the file as float32 changes the hash only for
// numbers above 2^24. In a text column, an ambiguous date such as 01/02/2020 is hashed as text: a wrong guess of day and
// month could give the hash of another row.
func InputHash(row ml.Row, columns []ml.Column, indexes []int) [sha256.Size]byte {
	cells := make([]byte, 0, 256)
	for _, j := range indexes {
		cells = appendCell(cells, row.At(j), &columns[j])
	}
	return sha256.Sum256(cells)
}

// The first byte of an encoded cell.
const (
	missingCell = iota
	numberCell
	textCell
)

func appendCell(b []byte, v ml.Value, c *ml.Column) []byte {
	const secondsPerDay = 24 * 60 * 60
	if c.Text {
		return appendText(b, strings.TrimSpace(v.String()))
	}
	x, ok := c.Read(v)
	switch {
	case !ok:
		return append(b, missingCell)
	case c.Date != "":
		return appendNumber(b, math.Round(x*secondsPerDay))
	}
	return appendNumber(b, x)
}

// appendText encodes a cell of a text column. pandas may have turned it into a number, a bool, a timestamp or NaN.
func appendText(b []byte, text string) []byte {
	const exactDigits = 15 // a longer id would lose digits as a float64
	if table.IsMissing(text) || text == "None" {
		return append(b, missingCell)
	}
	if x, ok := ml.Parse(text).Number(); ok && (len(text) <= exactDigits || x != math.Trunc(x)) {
		return appendNumber(b, x)
	}
	if strings.EqualFold(text, "true") || strings.EqualFold(text, "false") {
		text = strings.ToLower(text)
	}
	if len(text) >= len(time.DateOnly) && text[4] == '-' {
		for _, layout := range []string{time.DateOnly, time.DateTime, "2006-01-02 15:04", "2006-01-02 15:04:05Z07:00"} {
			if t, err := time.Parse(layout, strings.Replace(text, "T", " ", 1)); err == nil {
				return appendNumber(b, float64(t.UnixMicro()))
			}
		}
	}
	text = table.Form{Text: true}.Read(text).String()
	return append(binary.AppendUvarint(append(b, textCell), uint64(len(text))), text...)
}

// appendNumber rounds to a float32, since parsers disagree on the last digits. Whole numbers, such as ids, stay exact.
func appendNumber(b []byte, x float64) []byte {
	const largestExact = 1 << 24 // a float32 holds each whole number up to this one
	if math.Abs(x) < largestExact {
		x = float64(float32(x))
	} else {
		x = math.Round(x)
	}
	return binary.LittleEndian.AppendUint64(append(b, numberCell), math.Float64bits(x+0)) // adding 0 turns -0 into 0
}
