package table

import "math"

// A raw value is a cell that is not parsed yet: a number if its file declares that type, and otherwise the cell's text.
// It stands for the cell that FormatRaw returns, but saves printing a number only to parse it again.

// FormatRaw returns a raw value as the cell of a text file.
func FormatRaw(raw Value) string {
	if raw.kind == number {
		return Decimal(raw.number)
	}
	return raw.String()
}

// AppendFormatted appends the cells of a row of raw values.
func AppendFormatted(cells []string, raw []Value) []string {
	for _, v := range raw {
		cells = append(cells, FormatRaw(v))
	}
	return cells
}

// IsPlain reports whether a raw value needs no parsing in a column of plain numbers: Form{}.Cell(FormatRaw(raw)) is raw.
func IsPlain(raw Value) bool {
	return raw.kind == unknown || raw.kind == number && !looksGrouped(raw.number)
}

// looksGrouped reports whether x has one to three digits before its point, and exactly three after it.
func looksGrouped(x float64) bool {
	x = math.Abs(x)
	if x < 1 || x >= 1000 {
		return false
	}
	thousandths := int(x*1000 + 0.5)
	return float64(thousandths)/1000 == x && thousandths%10 != 0
}
