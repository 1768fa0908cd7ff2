package tablefile_test

import (
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"
)

func TestOtherEncodingsAreRefusedWithTheirLine(t *testing.T) {
	long := "a,b\n" + strings.Repeat("1,"+strings.Repeat("ö", 50)+"\n", 2000)
	for name, c := range map[string]struct{ file, line string }{
		"in the header":          {"gr\xf6\xdfe,b\n1,2\n", "1"},
		"below a title":          {"Report\ngr\xf6\xdfe,b\n1,2\n", "2"},
		"Windows-1250":           {"a,b\n1,dobry\n2,\x9credni\n", "3"},
		"after a mark":           {"\ufeffa,b\n1,\xe9\n", "2"},
		"far down":               {long + "2,\xe9\n", "2002"},
		"in a cell of two lines": {long + "2,\"x\n\xe9\"\n", "2003"},
		"half a character":       {long + "2,\xc3", "2002"},
		"old Mac line ends":      {"a,b\r1,x\r2,\x8e\r", "3"},
		"gzipped":                {gzipped("a,b\n1,\xe9\n"), "2"},
		"zipped":                 {zipped("t.csv", "a,b\n1,\xe9\n"), "2"},
		"JSON Lines":             {"{\"a\":1}\n{\"a\":\"\xe9\"}\n", "2"},
	} {
		want := "line " + c.line + ` is not UTF-8. In Excel, save the file as "CSV UTF-8"`
		if got := asCSV(t, c.file); !strings.HasPrefix(got, want) {
			t.Errorf("%s: got %.100q", name, got)
		}
	}
}

func TestByteOrderMarksOfJoinedFilesAreHarmless(t *testing.T) {
	encodings := map[string]func(string) string{"UTF-8": func(text string) string { return "\ufeff" + text }}
	for name, order := range map[string]unicode.Endianness{"UTF-16LE": unicode.LittleEndian, "UTF-16BE": unicode.BigEndian} {
		encodings[name] = func(text string) string {
			encoded, _ := unicode.UTF16(order, unicode.UseBOM).NewEncoder().String(text)
			return encoded
		}
	}
	for _, part := range []string{"age,y\n1,ö\n2,b\n", "\"age\",\"y\"\r\n1,\"ö\"\r\n2,\"b\"\r\n", `{"age":1,"y":"ö"}` + "\n" + `{"age":2,"y":"b"}` + "\n"} {
		for name, encode := range encodings {
			if got := asCSV(t, encode(part)+encode(part)); !strings.HasPrefix(got, "age,y\n1,ö\n2,b\n1,ö\n2,b\n[") {
				t.Errorf("%s of %q: got %q", name, part, got)
			}
		}
	}
}
