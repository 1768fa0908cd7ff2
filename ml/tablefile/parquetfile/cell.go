package parquetfile

import (
	"encoding/binary"
	"fmt"
	"math"
	"math/big"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
	"uuid"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"
	"github.com/x448/float16"
	"golang.org/x/text/unicode/norm"

	"caucus/ml/table"
)

// A parquetType says how to read the values of a flat column.
type parquetType struct {
	kind        parquet.Type
	duration    time.Duration  // the unit, if its numbers are durations
	zone        *time.Location // of its timestamps
	period      period         // nil unless its numbers are pandas' periods
	isFloat     bool
	isInteger   bool // signed, and neither a time nor a decimal
	isTimestamp bool
}

func newParquetType(kind parquet.Type, arrow arrowField) parquetType {
	c := parquetType{kind: kind, duration: arrow.duration, zone: timeZone(arrow.zone)}
	c.isFloat = kind.Kind() == parquet.Float || kind.Kind() == parquet.Double
	if kind.Kind() == parquet.Int64 {
		c.period = periodOf(arrow)
	}
	c.isInteger = arrow.duration == 0 && c.period == nil && (kind.Kind() == parquet.Int32 || kind.Kind() == parquet.Int64)
	if logical := kind.LogicalType(); logical != nil {
		integer, ok := logical.Value.(*format.IntType)
		c.isInteger = c.isInteger && ok && integer.IsSigned
		_, c.isTimestamp = logical.Value.(*format.TimestampType)
	}
	return c
}

// raw converts a value to a raw value of package table.
func (c *parquetType) raw(v parquet.Value) table.Value {
	const longID = 1e15 // as a number, it would be printed with an exponent
	switch kind := v.Kind(); {
	case v.IsNull():
		return table.Value{}
	case kind == parquet.Double:
		return table.Number(v.Double())
	case kind == parquet.Float: // 0.1 stays 0.1, as in a CSV file, and does not become 0.10000000149
		var buffer [24]byte
		x, _ := strconv.ParseFloat(string(strconv.AppendFloat(buffer[:0], float64(v.Float()), 'e', -1, 32)), 64)
		return table.Number(x)
	case c.isInteger && kind == parquet.Int32:
		return table.Number(float64(v.Int32()))
	case c.isInteger && -longID < v.Int64() && v.Int64() < longID:
		return table.Number(float64(v.Int64()))
	}
	return table.Text(c.cell(v))
}

// cell writes a value as pandas writes it into a CSV file. Durations are minutes.
func (c *parquetType) cell(v parquet.Value) string {
	logical, older := c.kind.LogicalType(), c.kind.ConvertedType()
	switch {
	case v.Kind() == parquet.Boolean:
		return table.Bool(v.Boolean()).String()
	case v.Kind() == parquet.Int96: // Spark's time: nanoseconds, and the Julian day
		const day1970 = 2_440_588
		t := v.Int96()
		return table.ISODate(time.Unix((int64(t[2])-day1970)*24*60*60, int64(t[1])<<32|int64(t[0])).UTC(), false)
	case c.period != nil:
		return c.period(v.Int64())
	case c.duration != 0:
		return table.Decimal(float64(v.Int64())*float64(c.duration)/float64(time.Minute)) + " minutes"
	case older != nil && *older == deprecated.Interval:
		part := func(i int) float64 { return float64(binary.LittleEndian.Uint32(v.ByteArray()[4*i:])) }
		months, days, milliseconds := part(0), part(1), part(2)
		return table.Decimal((30*months+days)*24*60+milliseconds/60_000) + " minutes"
	case logical == nil:
		return textOrHex(v.String())
	}
	switch kind := logical.Value.(type) {
	case *format.DateType:
		return table.ISODate(table.Date(float64(v.Int32())), false)
	case *format.TimestampType:
		if !kind.IsAdjustedToUTC {
			return table.Timestamp(v.Int64(), kind.Unit.Value.Duration(), nil)
		}
		return table.Timestamp(v.Int64(), kind.Unit.Value.Duration(), c.zone)
	case *format.TimeType:
		return table.ISODate(time.Unix(v.Int64()/int64(time.Second/kind.Unit.Value.Duration()), 0).UTC(), true)
	case *format.DecimalType:
		if kind.Scale == 0 { // avoid float64, so that a long id keeps all its digits
			return wholeNumber(v).String()
		}
		x, _ := wholeNumber(v).Float64()
		return table.Decimal(table.Shift(x, -int(kind.Scale)))
	case *format.IntType:
		if !kind.IsSigned && v.Kind() == parquet.Int32 {
			return fmt.Sprint(v.Uint32())
		} else if !kind.IsSigned {
			return fmt.Sprint(v.Uint64())
		}
	case *format.Float16Type:
		return table.Decimal(float64(float16.Frombits(binary.LittleEndian.Uint16(v.ByteArray())).Float32()))
	case *format.UUIDType:
		return uuid.UUID(v.ByteArray()).String()
	}
	return textOrHex(v.String())
}

// textOrHex returns s with composed accents, or in hexadecimal if it is binary data such as a geometry.
func textOrHex(s string) string {
	if !utf8.ValidString(s) || strings.Contains(s, "\x00") {
		return fmt.Sprintf("%#x", s)
	}
	return norm.NFC.String(s)
}

// wholeNumber returns the unscaled integer of a Parquet decimal.
func wholeNumber(v parquet.Value) *big.Int {
	switch v.Kind() {
	case parquet.Int32: // v.Int64 would lose the sign of a dictionary-encoded value
		return big.NewInt(int64(v.Int32()))
	case parquet.Int64:
		return big.NewInt(v.Int64())
	}
	b := v.ByteArray()
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] > math.MaxInt8 { // two's complement
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
	}
	return n
}

// timeZone returns the zone that Arrow names, such as Europe/Oslo or +05:30. For one that this machine does not know, it
// returns UTC: the timestamps then still denote the right instant.
func timeZone(name string) *time.Location {
	if t, err := time.Parse("-07:00", name); err == nil {
		_, offset := t.Zone()
		return time.FixedZone(name, offset)
	}
	if zone, err := time.LoadLocation(name); err == nil {
		return zone
	}
	return time.UTC
}
