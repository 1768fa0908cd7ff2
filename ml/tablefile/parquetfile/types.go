package parquetfile

import (
	"regexp"
	"strconv"

	"github.com/parquet-go/parquet-go"

	"caucus/ml/table"
)

// A CellType is the Parquet type of a column that is written from text.
type CellType int

// The types of cells. A column that stays Empty is written as strings.
const (
	Empty CellType = iota
	Boolean
	Integer
	Float
	String
)

var cellTypes = [...]struct {
	node  parquet.Node
	arrow byte
}{
	Empty:   {parquet.String(), arrowText},
	Boolean: {parquet.Leaf(parquet.BooleanType), arrowBool},
	Integer: {parquet.Int(64), arrowInt},
	Float:   {parquet.Leaf(parquet.DoubleType), arrowFloat},
	String:  {parquet.String(), arrowText},
}

// floatCell does not match codes such as 007, +49 and 12E3, nor an id that is too long for an int64.
var floatCell = regexp.MustCompile(`^-?(0|inf|(0|[1-9]\d*)?\.\d+([eE][-+]?\d\d?)?|[1-9](\.\d+)?[eE][-+]\d+)$`)

// With returns the narrowest type that holds the cells of t and one more.
func (t CellType) With(cell string) CellType {
	if t == String || table.IsNA(cell) {
		return t
	}
	other := String
	switch n, err := strconv.ParseInt(cell, 10, 64); {
	case err == nil && strconv.FormatInt(n, 10) == cell:
		other = Integer
	case cell == "True", cell == "False":
		other = Boolean
	case floatCell.MatchString(cell):
		other = Float
	}
	if t != Empty && (t == Boolean) != (other == Boolean) {
		return String
	}
	return max(t, other)
}

// value converts a cell. One that is empty or does not fit, such as NA among numbers, becomes null.
func (t CellType) value(cell string) parquet.Value {
	if cell == "" {
		return parquet.NullValue()
	}
	switch t {
	case Boolean:
		if b, ok := table.ParseBool(cell); ok {
			return parquet.BooleanValue(b)
		}
	case Integer:
		if n, err := strconv.ParseInt(cell, 10, 64); err == nil {
			return parquet.Int64Value(n)
		}
	case Float:
		if x, err := strconv.ParseFloat(cell, 64); err == nil {
			return parquet.DoubleValue(x)
		}
	default:
		return parquet.ByteArrayValue([]byte(cell))
	}
	return parquet.NullValue()
}

// impliedType returns the type of a column that is not stored.
func (p *parquetTable) impliedType(c *parquetColumn) (t CellType) {
	if c.isRange {
		return Integer
	}
	for _, part := range p.parts {
		t = t.With(part.values[c.key])
	}
	if t == Float { // version=1.10 is not version=1.1
		return String
	}
	return t
}
