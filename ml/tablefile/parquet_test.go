package tablefile_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	_ "time/tzdata"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

// oneCell returns a file with one value, in a dictionary as pyarrow writes it.
func oneCell(t *testing.T, kind parquet.Node, v parquet.Value) string {
	var b bytes.Buffer
	w := parquet.NewWriter(&b, parquet.NewSchema("", parquet.Group{"a": parquet.Encoded(kind, &parquet.RLEDictionary)}))
	if _, err := w.WriteRows([]parquet.Row{{v.Level(0, 0, 0)}}); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestTypesOfParquet(t *testing.T) {
	int32s, int64s := parquet.Int32Value, parquet.Int64Value
	text := func(s string) parquet.Value { return parquet.ByteArrayValue([]byte(s)) }
	fixed := func(s string) parquet.Value { return parquet.FixedLenByteArrayValue([]byte(s)) }
	for _, c := range []struct {
		kind  parquet.Node
		value parquet.Value
		want  string
	}{
		{parquet.String(), text("Müller"), "Müller"},
		{parquet.Enum(), text("red"), "red"},
		{parquet.JSON(), text("[1]"), "[1]"},
		{parquet.BSON(), text("\x05\x00\x00\x00\x00"), "0x0500000000"},
		{parquet.Geometry(""), text("\x01\x01\x00"), "0x010100"},
		{parquet.Leaf(parquet.ByteArrayType), text("plain"), "plain"},
		{parquet.Leaf(parquet.ByteArrayType), text("\xff\xd8"), "0xffd8"},
		{parquet.UUID(), fixed("0123456789abcde\x00"), "30313233-3435-3637-3839-616263646500"},
		{parquet.Int(8), int32s(-5), "-5"},
		{parquet.Int(64), int64s(-1 << 63), "-9223372036854775808"},
		{parquet.Uint(16), int32s(65535), "65535"},
		{parquet.Uint(32), int32s(-294_967_296), "4000000000"},
		{parquet.Uint(64), int64s(-1), "18446744073709551615"},
		{parquet.Decimal(2, 9, parquet.Int32Type), int32s(-1250), "-12.5"},
		{parquet.Decimal(3, 18, parquet.Int64Type), int64s(-1125), "-1.1250"},
		{parquet.Decimal(0, 18, parquet.Int64Type), int64s(123456789012345679), "123456789012345679"},
		{parquet.Decimal(2, 4, parquet.FixedLenByteArrayType(2)), fixed("\xfb\x1e"), "-12.5"},
		{parquet.Decimal(1, 4, parquet.ByteArrayType), text("\x00\xff"), "25.5"},
		{parquet.Date(), int32s(-7246), "1950-03-01"},
		{parquet.Time(parquet.Millisecond), int32s(3_723_000), "01:02:03"},
		{parquet.Time(parquet.Nanosecond), int64s(3723e9), "01:02:03"},
		{parquet.Timestamp(parquet.Millisecond), int64s(-3600e3), "1969-12-31 23:00:00+00:00"},
		{parquet.TimestampAdjusted(parquet.Nanosecond, false), int64s(86400e9), "1970-01-02"},
		{parquet.IntervalNode(), fixed("\x00\x00\x00\x00\x01\x00\x00\x00\x60\xea\x00\x00"), "1441 minutes"},
	} {
		if got := asCSV(t, oneCell(t, c.kind, c.value)); got != "a\n"+c.want+"\n[]" {
			t.Errorf("%v: got %q, want %q", c.kind.Type(), got, c.want)
		}
	}
}

// This file has made-up rows, and is written by pyarrow. Only its own schema says that waited is a duration.
func TestTypesOfArrow(t *testing.T) {
	file, err := os.ReadFile("testdata/types.parquet")
	must.NoError(t, err)
	const first = "1950-03-01,-12.5,3232235777,9223372036854775813,-5,1.5,00010203-0405-0607-0809-0a0b0c0d0e0f,90 minutes,"
	if lines := strings.Split(asCSV(t, string(file)), "\n"); len(lines) < 4 || !strings.HasPrefix(lines[1], first) || !strings.HasPrefix(lines[3], ",,,,,,,,") {
		t.Error(lines)
	}
}

func TestColumnsOfParquet(t *testing.T) {
	type sale struct {
		Tags  []string `parquet:"tags,list"`
		Where struct{ X, Y int }
		Names map[string]int
		Churn string
		Store int
	}
	var b bytes.Buffer
	sales := []sale{{Tags: []string{"a", "b"}, Names: map[string]int{"c": 1}, Churn: "no", Store: 7}, {Churn: "yes", Store: 8}}
	must.NoError(t, parquet.Write(&b, sales, parquet.KeyValueMetadata("pandas", `{"index_columns": [{"kind": "range"}, "Store"]}`)))
	if got := asCSV(t, b.String()); !strings.HasPrefix(got, "Store,tags,Where,Names,Churn\n7,,,,no\n8,,,,yes\n[Skipped (nested column): tags.") {
		t.Error(got)
	}
}

func TestNamesOfParquetHaveComposedAccents(t *testing.T) {
	var b bytes.Buffer
	w := parquet.NewWriter(&b, parquet.NewSchema("", parquet.Group{"gro\u0308ße": parquet.Int(64)}))
	if _, err := w.WriteRows([]parquet.Row{{parquet.Int64Value(1).Level(0, 0, 0)}}); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	if got := asCSV(t, b.String()); got != "gr\u00f6ße\n1\n[]" {
		t.Errorf("got %+q", got)
	}
}

// javaCodec compresses no bytes to no bytes, as Java's writer does.
type javaCodec struct{ compress.Codec }

func (c javaCodec) Encode(dst, src []byte) ([]byte, error) {
	if len(src) == 0 {
		return dst[:0], nil
	}
	return c.Codec.Encode(dst, src)
}

func TestACompressedPageMayHaveNoBytes(t *testing.T) {
	type row struct {
		A int
		B *float64
	}
	codecs := []compress.Codec{&parquet.Snappy, &parquet.Gzip, &parquet.Brotli, &parquet.Zstd, &parquet.Lz4Raw}
	for _, codec := range codecs {
		t.Run(codec.String(), func(t *testing.T) {
			var b bytes.Buffer
			err := parquet.Write(&b, []row{{A: 1}}, parquet.DataPageVersion(2), parquet.Compression(javaCodec{codec}))
			must.NoError(t, err)
			if got := asCSV(t, b.String()); got != "A,B\n1,\n[]" {
				t.Error(got)
			}
		})
	}
}

// withRange returns a file of two rows, with a RangeIndex as pandas describes it.
func withRange(t *testing.T, name string, start, stop, step int) string {
	const metadata = `{"index_columns": [{"kind": "range", "name": %s, "start": %d, "stop": %d, "step": %d}]}`
	var b bytes.Buffer
	index := parquet.KeyValueMetadata("pandas", fmt.Sprintf(metadata, name, start, stop, step))
	must.NoError(t, parquet.Write(&b, []struct{ A, B int }{{1, 2}, {3, 4}}, index))
	return b.String()
}

func TestANamedRangeIndexIsTheFirstColumn(t *testing.T) {
	const without = "A,B\n1,2\n3,4\n"
	for name, c := range map[string]struct{ file, want string }{
		"ascending":         {withRange(t, `"id"`, 892, 894, 1), "id,A,B\n892,1,2\n893,3,4\n"},
		"descending":        {withRange(t, `"id"`, 893, 891, -1), "id,A,B\n893,1,2\n892,3,4\n"},
		"every fifth":       {withRange(t, `"id"`, 0, 6, 5), "id,A,B\n0,1,2\n5,3,4\n"},
		"a number as name":  {withRange(t, `0`, 7, 9, 1), "0,A,B\n7,1,2\n8,3,4\n"},
		"unnamed":           {withRange(t, `null`, 0, 2, 1), without},
		"also a column":     {withRange(t, `"A"`, 1, 5, 2), without},
		"rows were removed": {withRange(t, `"id"`, 0, 3, 1), without},
		"no step":           {withRange(t, `"id"`, 0, 2, 0), without},
	} {
		if got := asCSV(t, c.file); got != c.want+"[]" {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestARangeIndexCanBeSkipped(t *testing.T) {
	path := filepath.Join(t.TempDir(), "table")
	must.WriteFile(t, path, withRange(t, `"id"`, 892, 894, 1))
	file, err := os.Open(path)
	must.NoError(t, err)
	defer file.Close()
	rows, err := tablefile.Open(file, tablefile.Layout{SkipRangeIndex: true})
	must.NoError(t, err)
	if got, _, err := rows.Part(9, 99); err != nil || got != "A,B\n1,2\n3,4\n" {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestAFolderOfParts(t *testing.T) {
	type row struct{ A, B int }
	one, two, none := asParquet(t, row{1, 2}), asParquet(t, row{3, 4}), asParquet[row](t)
	for _, c := range []struct {
		files map[string]string
		want  string // empty: it is not one table
	}{
		{map[string]string{"_SUCCESS": "", ".part-0.crc": "", "part-0-3fa.parquet": one, "part-1-b7.parquet": none, "part-2-c0.parquet": two}, "A,B\n1,2\n3,4\n"},
		{map[string]string{"part.0.parquet": one, "part.1.parquet": asParquet(t, struct{ B, A int }{})}, "part.1.parquet: its columns differ"},
		{map[string]string{"part.0.parquet": one, "part.1.parquet": two[:30]}, "part.1.parquet: this Parquet file is damaged"},
		{map[string]string{"0.parquet": withRange(t, `"id"`, 1, 3, 1), "1.parquet": withRange(t, `"id"`, 8, 10, 1)}, "id,A,B\n1,1,2\n2,3,4\n8,1,2\n9,3,4\n"},
		{map[string]string{"part.0.parquet": one, "_delta_log": ""}, "this is a Delta table"},
		{map[string]string{"part.0.parquet": one, ".hoodie": ""}, "this is a Hudi table"},
		{map[string]string{"part.0.parquet": one, ".hoodie_partition_metadata": ""}, "this is a Hudi table"},
		{map[string]string{"train-0.parquet": one, "test-0.parquet": two}, ""},
		{map[string]string{"labels.parquet": one, "cat.jpg": ""}, ""},
	} {
		folder := t.TempDir()
		for name, content := range c.files {
			must.WriteFile(t, filepath.Join(folder, name), content)
		}
		if got := pathAsCSV(t, folder); (tablefile.Parts(folder) == nil) != (c.want == "") || !strings.HasPrefix(got, c.want) {
			t.Errorf("got %q, want %q", got, c.want)
		}
	}
}

// pandas has written this file, with two made-up times in three zones.
func TestParquetKeepsTimeZonesAndRowHashes(t *testing.T) {
	const path = "testdata/zones.parquet"
	const first = "2024-12-31 19:00:00-05:00,2025-01-01 05:30:00+05:30,2025-01-01"
	const second = "2025-07-01 08:30:00.25-04:00,2025-07-01 18:00:00.25+05:30,2025-07-01 12:30:00.25"
	if got := pathAsCSV(t, path); got != "named,fixed,naive\n"+first+"\n"+second+"\n[]" {
		t.Error(got)
	}
	file, err := os.Open(path)
	must.NoError(t, err)
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{})
	must.NoError(t, err)
	whole, err := tablefile.Read(reader)
	must.NoError(t, err)
	for j, c := range whole.Columns {
		if hashed := slices.Collect(c.RawCells()); !slices.Equal(hashed, []string{"2025-01-01", "2025-07-01 12:30:00"}) {
			t.Errorf("%s is hashed as %q, unlike in 0.7.0", c.Name, hashed)
		}
		c.Read(c.Form)
		if got := c.Cell(1).Original(); got != strings.Split(second, ",")[j] {
			t.Errorf("%s has the original %q", c.Name, got)
		}
	}
}
