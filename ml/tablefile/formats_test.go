package tablefile_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/parquet-go/parquet-go"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

// zipped takes the name and the content of each file.
func zipped(files ...string) string {
	var b bytes.Buffer
	z := zip.NewWriter(&b)
	for i := 0; i < len(files); i += 2 {
		w, _ := z.Create(files[i])
		io.WriteString(w, files[i+1])
	}
	z.Close()
	return b.String()
}

func gzipped(text string) string {
	var b bytes.Buffer
	z, _ := gzip.NewWriterLevel(&b, gzip.BestCompression)
	io.WriteString(z, text)
	z.Close()
	return b.String()
}

func asParquet[Row any](t *testing.T, rows ...Row) string {
	var b bytes.Buffer
	must.NoError(t, parquet.Write(&b, rows, parquet.Compression(&parquet.Zstd)))
	return b.String()
}

// asCSV saves a file, and returns its table, or what is wrong with it.
func asCSV(t *testing.T, content string) string {
	path := filepath.Join(t.TempDir(), "table")
	must.WriteFile(t, path, content)
	return pathAsCSV(t, path)
}

func pathAsCSV(t *testing.T, path string) string {
	file, err := os.Open(path)
	must.NoError(t, err)
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{})
	if err != nil {
		return err.Error()
	}
	text, _, err := reader.Part(5000, 1<<20)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(text, reader.Notes())
}

func TestOpenReadsParquetJSONLinesAndArchives(t *testing.T) {
	type fruit struct {
		Grams float64   `parquet:"grams"`
		Ripe  bool      `parquet:"ripe"`
		Day   time.Time `parquet:"day,timestamp(microsecond:local)"`
		Kind  *string   `parquet:"kind,optional"`
	}
	const csv = "grams,ripe,day,kind\n1.1250,True,2024-03-01,\n70,False,2024-03-02,plum\n"
	const lines = `{"grams": 1.1250, "ripe": true, "day": "2024-03-01"}` + "\r\n\n" + `{"kind": "plum", "day": "2024-03-02", "ripe": false, "grams": 70}`
	day := time.Date(2024, 3, 1, 0, 0, 0, 0, time.UTC)
	columns := asParquet(t, fruit{1.125, true, day, nil}, fruit{70, false, day.AddDate(0, 0, 1), new("plum")})
	for name, test := range map[string]struct{ file, want string }{
		"Parquet":         {columns, csv + "[]"},
		"JSON Lines":      {lines, csv + "[]"},
		"with gzip":       {gzipped(lines), csv + "[]"},
		"zip":             {zipped("README.txt", "Hello", "data/fruit.csv", csv, "__MACOSX/data/._fruit.csv", "\x00"), csv + "[]"},
		"two tables":      {zipped("train.csv", csv, "test.csv", csv), `2 tables ["train.csv" "test.csv"]: unpack it`},
		"zip bomb":        {zipped("a.csv", strings.Repeat("1,2\n", 9<<20)), "too large"},
		"zip in a zip":    {zipped("a.zip", zipped("a.csv", csv)), "unpack it"},
		"Parquet in zip":  {zipped("a.parquet", columns), "unzipped"},
		"half of Parquet": {columns[:len(columns)/2], "damaged"},
		"Parquet bomb":    {asParquet(t, make([]struct{ Zero int64 }, 4_500_000)...), "too large"},
		"lists":           {asParquet(t, struct{ Tags []string }{}), "Skipped (nested column): Tags."},
		"a broken line":   {lines + "\n{\"grams\": \n", "line 4 is not a complete JSON object"},
		"a late key":      {strings.Repeat(`{"a":1,"b":2}`+"\n", 1001) + `{"c":3}`, `the first lines lack): "c"`},
		"NaN":             {`{"a": NaN, "b": "NaN or Infinity"}` + "\n" + `{"a": 1, "b": -Infinity}`, "a,b\n,NaN or Infinity\n1,-Infinity\n[]"},
		"a long line":     {`{"b": "` + strings.Repeat("x", 70_000) + `", "a": 1}` + "\n" + `{"a": 2}`, "x,1\n,2\n[]"},
		"pandas' JSON":    {`{"a":{"0":"` + strings.Repeat("x", 70_000) + `"}}` + "\n", "looks like JSON"},
		"a comment":       {"# May\n" + lines, "looks like JSON"},
		"a code fence":    {"```json\n" + lines + "```\n", "looks like JSON"},
		"JSON":            {"[\n" + lines + "]", "JSON Lines"},
	} {
		if got := asCSV(t, test.file); !strings.Contains(got, test.want) {
			t.Errorf("%s: got %.300q, want %q", name, got, test.want)
		}
	}
	if _, err := tablefile.Open(strings.NewReader(columns), tablefile.Layout{}); err == nil {
		t.Error("Parquet from the network is read")
	}
}

func TestSmallHighlyCompressedTableIsAccepted(t *testing.T) {
	file := "a,b\n" + strings.Repeat("False,False\n", 10_000)
	for _, packed := range []string{gzipped(file), zipped("a.csv", file)} {
		if got := asCSV(t, packed); !strings.HasPrefix(got, "a,b\nFalse,False\n") {
			t.Errorf("got %.100q", got)
		}
	}
}

func TestWorkbookWithoutStylesIsRead(t *testing.T) {
	const relations = `<Relationships xmlns="http://schemas.openxmlformats.org/package/2006/relationships"><Relationship Id="r" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/%s" Target="%s"/></Relationships>`
	parts := []string{
		"[Content_Types].xml", `<Types xmlns="http://schemas.openxmlformats.org/package/2006/content-types"/>`, "_rels/.rels", fmt.Sprintf(relations, "officeDocument", "xl/workbook.xml"),
		"xl/workbook.xml", `<workbook xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main" xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships"><sheets><sheet name="a" sheetId="1" r:id="r"/></sheets></workbook>`,
		"xl/_rels/workbook.xml.rels", fmt.Sprintf(relations, "worksheet", "worksheets/sheet1.xml"),
		"xl/worksheets/sheet1.xml", `<worksheet xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"><sheetData><row><c t="str"><v>age</v></c><c t="str"><v>ill</v></c></row><row><c><v>41</v></c><c><v>1</v></c></row></sheetData></worksheet>`,
	}
	if got := asCSV(t, zipped(parts...)); !strings.Contains(got, "age,ill\n41,1") {
		t.Error(got)
	}
	for i := 0; i < len(parts); i += 2 { // without another part, it says something and does not crash
		if asCSV(t, zipped(slices.Delete(slices.Clone(parts), i, i+2)...)) == "" {
			t.Error("nothing comes without", parts[i])
		}
	}
}
