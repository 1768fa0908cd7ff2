package table

import (
	"errors"
	"fmt"
	"io"
	"math"
	"math/big"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/format"
)

// parquetRows reads the rows of a Parquet file.
type parquetRows struct {
	reader *parquet.GenericReader[any]
	types  []*format.LogicalType // of each column
	row    [1]parquet.Row
	line   int
	bytes  int // of all cells until now
}

// openParquet takes only a file of this machine. The library believes the sizes that a page of the file claims, so
// one from the network could fill the memory of a node.
func (t *Reader) openParquet(r io.Reader) (err error) {
	defer damagedParquet(&err)
	file, ok := r.(*os.File)
	if !ok {
		return errors.New("a Parquet file can only be read in the terminal, and unpacked: name it there, or save it as CSV")
	}
	info, _ := file.Stat() // it was read just now
	f, err := parquet.OpenFile(file, info.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return fmt.Errorf("this Parquet file is damaged (%w): download it again, or save it as CSV", err)
	}
	var unpacked int64
	for _, group := range f.Metadata().RowGroups {
		unpacked += group.TotalByteSize
	}
	if unpacked > unpackedLimit(info.Size()) {
		return fmt.Errorf("this Parquet file is too large when it is unpacked (%d MB): save it as CSV", unpacked>>20)
	}
	rows, names := &parquetRows{reader: parquet.NewGenericReader[any](f)}, []string{}
	for _, field := range f.Schema().Fields() {
		if !field.Leaf() || field.Repeated() {
			return fmt.Errorf("the column %.60q has several values in a cell: leave it out, or make a column of each", field.Name())
		}
		name := field.Name()
		if strings.HasPrefix(name, "__index_level_") { // pandas has no name for it
			name = ""
		}
		names, rows.types = append(names, name), append(rows.types, field.Type().LogicalType())
	}
	t.source, t.ahead, t.layout.Clean = rows, []row{{cells: names}}, true
	return nil
}

func damagedParquet(err *error) {
	if problem := recover(); problem != nil {
		*err = fmt.Errorf("this Parquet file is damaged (%v): download it again, or save it as CSV", problem)
	}
}

func (p *parquetRows) next() (r row) {
	defer damagedParquet(&r.err)
	if n, err := p.reader.ReadRows(p.row[:]); n == 0 && (err == nil || err == io.EOF) {
		return row{err: io.EOF}
	} else if n == 0 {
		return row{err: fmt.Errorf("the Parquet file cannot be read to its end, it is damaged: %w", err)}
	}
	p.line++
	r = row{cells: make([]string, len(p.types)), line: p.line}
	for j, v := range p.row[0] {
		r.cells[j] = parquetCell(v, p.types[j])
		p.bytes += 1 + len(r.cells[j])
	}
	if p.bytes > maxUnpacked {
		return row{err: fmt.Errorf("this Parquet file has over %d MB when it is unpacked: save it as CSV", maxUnpacked>>20)}
	}
	return r
}

// parquetCell writes a value as pandas writes it into a CSV file.
func parquetCell(v parquet.Value, logical *format.LogicalType) string {
	switch {
	case v.IsNull():
		return ""
	case v.Kind() == parquet.Boolean:
		return map[bool]string{true: "True", false: "False"}[v.Boolean()]
	case v.Kind() == parquet.Int96: // Spark's time: nanoseconds, and the Julian day
		const day1970 = 2_440_588
		t := v.Int96()
		return isoDate(time.Unix((int64(t[2])-day1970)*secondsOfDay, int64(t[1])<<32|int64(t[0])).UTC(), false)
	case v.Kind() == parquet.Float || v.Kind() == parquet.Double:
		x, _ := strconv.ParseFloat(v.String(), 64)
		return decimal(x)
	case logical == nil:
		return v.String()
	}
	switch kind := logical.Value.(type) {
	case *format.DateType:
		return isoDate(Date(float64(v.Int64())), false)
	case *format.TimestampType:
		return isoDate(time.Unix(v.Int64()/int64(time.Second/kind.Unit.Value.Duration()), 0).UTC(), false)
	case *format.TimeType:
		return isoDate(time.Unix(v.Int64()/int64(time.Second/kind.Unit.Value.Duration()), 0).UTC(), true)
	case *format.DecimalType:
		return decimal(Shift(unscaled(v), -int(kind.Scale)))
	}
	return v.String()
}

// decimal writes a number so that it can be read in one way only: 1.125 might be over a thousand.
func decimal(x float64) string {
	s := Number(x).String()
	if _, isText := Parse(s).Text(); isText {
		s += "0"
	}
	return s
}

// unscaled returns the digits of a decimal as a whole number.
func unscaled(v parquet.Value) float64 {
	if v.Kind() == parquet.Int32 || v.Kind() == parquet.Int64 {
		return float64(v.Int64())
	}
	b := v.ByteArray()
	n := new(big.Int).SetBytes(b)
	if len(b) > 0 && b[0] > math.MaxInt8 { // two's complement
		n.Sub(n, new(big.Int).Lsh(big.NewInt(1), uint(8*len(b))))
	}
	x, _ := n.Float64()
	return x
}
