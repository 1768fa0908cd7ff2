package tablefile

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"math/big"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	flatbuffers "github.com/google/flatbuffers/go"
	"github.com/google/uuid"
	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/deprecated"
	"github.com/parquet-go/parquet-go/format"
	"github.com/x448/float16"

	"caucus/ml/table"
)

// parquetRows reads the rows of a Parquet file, or of the parts in a folder.
type parquetRows struct {
	parts   []parquetPart         // the files that still have rows
	columns map[int]parquetColumn // the flat (not nested) columns, by their index in the file
	width   int                   // number of cells per row
	row     [1]parquet.Row
	line    int
	bytes   int // total size of the cells read so far

	timestamps map[int]bool // the cells of a row that are timestamps
	hasRange   bool         // the first cell of a row comes from a rangeIndex

	packed, unpacked int64 // size of the files, and the uncompressed size that they declare
}

type parquetPart struct {
	*parquet.GenericReader[any]
	index *rangeIndex // nil if the file has none; Start advances with each row
}

var partNumber = regexp.MustCompile(`[-0-9a-f]*\d[-0-9a-f]*`)

// Parts lists the files of a folder that holds one Parquet table, as Spark and Dask write it, or returns nil. The names may
// differ only in their numbers, so train.parquet and test.parquet do not qualify.
func Parts(folder string) []string {
	names, _ := fs.Glob(os.DirFS(folder), "[^._]*") // without _SUCCESS and checksums
	stem := func(name string) string { return partNumber.ReplaceAllString(name, "") }
	if slices.ContainsFunc(names, func(name string) bool { return filepath.Ext(name) != ".parquet" || stem(name) != stem(names[0]) }) {
		return nil
	}
	return names
}

func (t *Reader) openParts(folder string) error {
	if _, err := os.Stat(filepath.Join(folder, "_delta_log")); err == nil {
		return errors.New("this is a Delta table, whose files also contain deleted rows. Save it as one file in Python: DeltaTable(FOLDER).to_pandas().to_parquet(FILE)")
	}
	for _, name := range Parts(folder) {
		part, err := os.ReadFile(filepath.Join(folder, name))
		if err == nil {
			err = t.addParquet(bytes.NewReader(part), int64(len(part)))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

// openParquet accepts only a local file. The library trusts the page sizes that a file declares, so a file from the network
// could exhaust a node's memory.
func (t *Reader) openParquet(r io.Reader) error {
	file, ok := r.(*os.File)
	if !ok {
		return errors.New("Parquet is read only unzipped, in a terminal or in the web UI of your own node. Otherwise, save it as CSV")
	}
	info, _ := file.Stat() // ignore the error: the file has just been read
	return t.addParquet(file, info.Size())
}

// addParquet appends a file's rows to the table.
func (t *Reader) addParquet(file io.ReaderAt, size int64) (err error) {
	defer damagedParquet(&err)
	f, err := parquet.OpenFile(file, size, parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	if err != nil {
		return fmt.Errorf("this Parquet file is damaged (%w): download it again, or save it as CSV", err)
	}
	if t.source == nil {
		takeParquetColumns(t, f)
	}
	rows := t.source.(*parquetRows)
	rows.parts = append(rows.parts, parquetPart{parquet.NewGenericReader[any](f), namedRange(f)})
	rows.packed += size
	for _, group := range f.Metadata().RowGroups {
		rows.unpacked += group.TotalByteSize
	}
	switch {
	case rows.unpacked > unpackedLimit(rows.packed):
		return fmt.Errorf("this Parquet file is too large when decompressed (%d MB): save it as CSV", rows.unpacked>>20)
	case f.Schema().String() != rows.parts[0].Schema().String():
		return errors.New("its columns differ from those of the first part: name one file, or save all as one table")
	}
	return nil
}

func takeParquetColumns(t *Reader, f *parquet.File) {
	rows, names := &parquetRows{columns: map[int]parquetColumn{}, timestamps: map[int]bool{}}, []string{}
	types := arrowTypes(f)
	if index := namedRange(f); index != nil && !t.layout.SkipRangeIndex {
		names, rows.hasRange = append(names, fmt.Sprint(index.Name)), true
	}
	for _, c := range indexFirst(f) {
		index, name := len(names), c.Name()
		if strings.HasPrefix(name, "__index_level_") { // an unnamed pandas index
			name = ""
		}
		names = append(names, name)
		if c.Leaf() && !c.Repeated() {
			rows.columns[c.Index()] = parquetColumn{index, c.Type(), types[name]}
			if logical := c.Type().LogicalType(); logical != nil {
				_, rows.timestamps[index] = logical.Value.(*format.TimestampType)
			}
		} else { // keep a nested column as an empty one, so that --drop can still name it
			t.note("Skipped (nested column): %.60s.", name)
		}
	}
	rows.width = len(names)
	t.source, t.ahead, t.layout.Clean = rows, []row{{cells: names}}, true
}

// An arrowType is what Parquet's own schema does not say about a column.
type arrowType struct {
	duration time.Duration  // the unit, if its numbers are durations
	zone     *time.Location // the time zone of its timestamps, or nil
}

// arrowTypes returns the types of durations and timestamps, by column name. They are in the schema that Apache Arrow adds as
// metadata, a FlatBuffer defined in Arrow's Message.fbs and Schema.fbs.
func arrowTypes(f *parquet.File) map[string]arrowType {
	const header, fields, name, kind, details, unit, zone = 8, 6, 4, 8, 10, 4, 6 // FlatBuffers vtable offsets
	const timestamp, duration, millisecond = 10, 18, 1
	text, _ := f.Lookup("ARROW:schema")
	b, _ := base64.StdEncoding.DecodeString(text)
	b, found := bytes.CutPrefix(b, []byte("\xff\xff\xff\xff"))
	if !found {
		return nil
	}
	follow := func(at flatbuffers.UOffsetT) *flatbuffers.Table {
		return &flatbuffers.Table{Bytes: b, Pos: at + flatbuffers.GetUOffsetT(b[at:])}
	}
	message, types := follow(4), map[string]arrowType{} // skip the 4-byte length prefix
	schema := follow(message.Pos + flatbuffers.UOffsetT(message.Offset(header)))
	list := flatbuffers.UOffsetT(schema.Offset(fields))
	for i := range flatbuffers.UOffsetT(schema.VectorLen(list)) {
		field := follow(schema.Vector(list) + 4*i)
		id := field.GetByteSlot(kind, 0)
		if id != duration && id != timestamp {
			continue
		}
		column := field.String(field.Pos + flatbuffers.UOffsetT(field.Offset(name)))
		params := follow(field.Pos + flatbuffers.UOffsetT(field.Offset(details)))
		if id == duration {
			units := []time.Duration{time.Second, time.Millisecond, time.Microsecond, time.Nanosecond}
			types[column] = arrowType{duration: units[params.GetInt16Slot(unit, millisecond)]}
		} else if at := params.Offset(zone); at != 0 {
			types[column] = arrowType{zone: timeZone(params.String(params.Pos + flatbuffers.UOffsetT(at)))}
		}
	}
	return types
}

func damagedParquet(err *error) {
	if problem := recover(); problem != nil {
		*err = fmt.Errorf("this Parquet file is damaged (%v): download it again, or save it as CSV", problem)
	}
}

func (p *parquetRows) next() (r row) {
	defer damagedParquet(&r.err)
	if n, err := p.parts[0].ReadRows(p.row[:]); n == 0 && err == io.EOF && len(p.parts) > 1 {
		p.parts = p.parts[1:]
		return p.next()
	} else if n == 0 && (err == nil || err == io.EOF) {
		return row{err: io.EOF}
	} else if n == 0 {
		return row{err: fmt.Errorf("the Parquet file is damaged or truncated: %w", err)}
	}
	p.line++
	r = row{cells: make([]string, p.width), line: p.line}
	if index := p.parts[0].index; p.hasRange && index != nil {
		r.cells[0] = strconv.FormatInt(index.Start, 10)
		index.Start += index.Step
	}
	p.bytes += len(p.row[0])
	for _, v := range p.row[0] {
		if c, ok := p.columns[v.Column()]; ok {
			r.cells[c.index] = c.cell(v)
			p.bytes += len(r.cells[c.index])
		}
	}
	if p.bytes > maxUnpacked {
		return row{err: fmt.Errorf("this Parquet file exceeds %d MB when decompressed: save it as CSV", maxUnpacked>>20)}
	}
	return r
}

type parquetColumn struct {
	index int // index of the column's cell in a row
	kind  parquet.Type
	arrowType
}

// cell writes a value as pandas writes it into a CSV file. Durations are minutes.
func (c parquetColumn) cell(v parquet.Value) string {
	logical, older := c.kind.LogicalType(), c.kind.ConvertedType()
	switch {
	case v.IsNull():
		return ""
	case v.Kind() == parquet.Boolean:
		return map[bool]string{true: "True", false: "False"}[v.Boolean()]
	case v.Kind() == parquet.Int96: // Spark's time: nanoseconds, and the Julian day
		const day1970 = 2_440_588
		t := v.Int96()
		return table.ISODate(time.Unix((int64(t[2])-day1970)*24*60*60, int64(t[1])<<32|int64(t[0])).UTC(), false)
	case v.Kind() == parquet.Float || v.Kind() == parquet.Double:
		x, _ := strconv.ParseFloat(v.String(), 64)
		return table.Decimal(x)
	case c.duration != 0:
		return table.Decimal(float64(v.Int64())*float64(c.duration)/float64(time.Minute)) + " minutes"
	case older != nil && *older == deprecated.Interval:
		part := func(i int) float64 { return float64(binary.LittleEndian.Uint32(v.ByteArray()[4*i:])) }
		months, days, milliseconds := part(0), part(1), part(2)
		return table.Decimal((30*months+days)*24*60+milliseconds/60_000) + " minutes"
	case logical == nil:
		return textOrHex(v)
	}
	switch kind := logical.Value.(type) {
	case *format.DateType:
		return table.ISODate(table.Date(float64(v.Int32())), false)
	case *format.TimestampType:
		if !kind.IsAdjustedToUTC {
			return table.Timestamp(v.Int64(), kind.Unit.Value.Duration(), nil)
		}
		return table.Timestamp(v.Int64(), kind.Unit.Value.Duration(), cmp.Or(c.zone, time.UTC))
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
	return textOrHex(v)
}

// textOrHex returns v as text, or in hexadecimal if it is binary data such as a geometry.
func textOrHex(v parquet.Value) string {
	s := v.String()
	if !utf8.ValidString(s) || strings.Contains(s, "\x00") {
		return fmt.Sprintf("%#x", s)
	}
	return s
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
