package dataset_test

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io/fs"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
	"caucus/ml/dataset"
	_ "caucus/ml/tablefile/xlsxfile"
)

// Any bytes give an error or a consistent dataset. The target packs them itself, so that mutations get past the checksums of
// gzip and zip.
func FuzzTableBytes(f *testing.F) {
	containers := []func([]byte) []byte{
		bytes.Clone,
		gzipped,
		func(text []byte) []byte { return zipped(map[string][]byte{"table.csv": text}) },
	}
	for _, text := range []string{
		"id,size,day,kind\n1,2.5,2024-05-01,a\n2,NA,2024-05-02,\"b\nc\"\n3,7,2024-06-01 10:00,a\n",
		"\ufeffReport\n\nPreis;Anteil;Art\n1.200,50 €;5 %;a\n(3,00 €);7 %;b\nTotal;12 %;\n",
		"\xff\xfex\x00\t\x00y\x00\n\x001\x00\t\x00a\x00\n\x002\x00\t\x00b\x00\n\x00",
		"@relation r\n@attribute x numeric\n@attribute y {a,b}\n@data\n1,a\n?,'b'\n",
		`{"x":1,"z":[null],"y":true}` + "\n" + `{"x":2e9,"y":false}`,
		"1 2 0.5\n3  4 1.5\r\n",
		"PAR1\x15",
	} {
		for i := range containers {
			f.Add([]byte(text), uint8(i))
		}
	}
	for _, name := range []string{"xl/worksheets/sheet1.xml", "xl/sharedStrings.xml", "xl/styles.xml", "xl/workbook.xml"} {
		parts := workbookParts(f)
		f.Add(parts[name], uint8(len(containers)))
		containers = append(containers, func(part []byte) []byte {
			parts[name] = part
			return zipped(parts)
		})
	}
	f.Fuzz(func(t *testing.T, content []byte, container uint8) {
		file := containers[int(container)%len(containers)](content)
		d, err := dataset.Read(bytes.NewReader(file), dataset.Options{})
		if err != nil {
			return
		}
		for i := range d.Len() {
			if row := d.Row(i); len(row) != len(d.Columns) {
				t.Fatalf("row %d has %d values for %d columns", i, len(row), len(d.Columns))
			}
		}
	})
}

// workbookParts returns the files inside a small .xlsx file.
func workbookParts(f *testing.F) map[string][]byte {
	check := func(err error) {
		must.NoError(f, err)
	}
	book := excelize.NewFile()
	defer book.Close()
	check(book.SetSheetCol("Sheet1", "A1", &[]any{"size", 1.5, 2, 7, 8}))
	check(book.SetSheetCol("Sheet1", "B1", &[]any{"kind", "a", "a", "b", "b"}))
	check(book.MergeCell("Sheet1", "B2", "B3"))
	file, err := book.WriteToBuffer()
	check(err)
	z, err := zip.NewReader(bytes.NewReader(file.Bytes()), int64(file.Len()))
	check(err)
	parts := map[string][]byte{}
	for _, part := range z.File {
		parts[part.Name], err = fs.ReadFile(z, part.Name)
		check(err)
	}
	_, err = dataset.Read(bytes.NewReader(zipped(parts)), dataset.Options{})
	check(err)
	return parts
}

func gzipped(text []byte) []byte {
	var file bytes.Buffer
	z, _ := gzip.NewWriterLevel(&file, gzip.NoCompression)
	z.Write(text)
	z.Close()
	return file.Bytes()
}

func zipped(parts map[string][]byte) []byte {
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for name, content := range parts {
		w, _ := z.CreateHeader(&zip.FileHeader{Name: name})
		w.Write(content)
	}
	z.Close()
	return file.Bytes()
}
