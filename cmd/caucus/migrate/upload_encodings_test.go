package migrate

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"io"
	"os"
	"testing"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

func zipped(table string) string {
	var b bytes.Buffer
	archive := zip.NewWriter(&b)
	w, _ := archive.Create("cat.png")
	io.WriteString(w, "\x89PNG\x00")
	w, _ = archive.Create("table.csv")
	io.WriteString(w, table)
	archive.Close()
	return b.String()
}

// Each want is what release 0.11.0 reads from the file.
func TestUploadsKeepTheirCells(t *testing.T) {
	const table, cells = "town,price\nK\xf6ln,5 \x80\n", "town,price\nKöln,5 €\n"
	for name, c := range map[string]struct{ content, want string }{
		"plain.csv":       {table, cells},
		"no-ending":       {table, cells},
		"folder/list.csv": {table, cells},
		"packed.csv.gz":   {gzipped(table), cells},
		"archive.zip":     {zipped(table), cells},
		"marked.csv":      {"\ufeff" + table, cells},
		"mixed.csv":       {"a;b;c\nKöln;K\xf6ln;1\nö,\xf6;\"ö;\xf6\";2\n", "a;b;c\nKöln;Köln;1\nÃ¶,ö;\"Ã¶;ö\";2\n"},
		"rows.jsonl":      {"{\"a\":\"K\xf6\xf6ln\",\"b\":1}\n", "a,b\nK\ufffd\ufffdln,1\n"},
	} {
		t.Run(name, func(t *testing.T) {
			folder := migrated(t, copyOf(t, "0.3.0/state/nodes/ana", files{"files/" + name: c.content}))
			file, err := os.Open(folder.Path("files/" + name))
			must.NoError(t, err)
			defer file.Close()
			rows, err := tablefile.Open(file, tablefile.Layout{Clean: true})
			must.NoError(t, err)
			if got, _, err := rows.Part(9, 999); got != c.want || err != nil {
				t.Errorf("got %q, %v", got, err)
			}
		})
	}
}

func TestOtherUploadsStayAsTheyAre(t *testing.T) {
	uploads := files{
		"files/utf8.csv":   "a,b\nKöln,1\n",
		"files/utf16.csv":  "\xff\xfea\x00,\x00\xf6\x00",
		"files/utf8.zip":   zipped("a,b\nKöln,1\n"),
		"files/cut.csv.gz": gzipped("a,b\nK\xf6ln,1\n")[:20],
		"files/cat/1.png":  "\x89PNG\x00",
		"files/tiny.onnx":  "\x08\x07\x12\xf6",
	}
	got := contentOf(t, migrated(t, copyOf(t, "0.3.0/state/nodes/ana", uploads)).Path(""))
	for name, content := range uploads {
		if got[name] != content {
			t.Errorf("%s has become %q", name, got[name])
		}
	}
}
