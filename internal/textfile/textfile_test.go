package textfile_test

import (
	"testing"

	"caucus/internal/textfile"
)

func TestDecode(t *testing.T) {
	for name, c := range map[string]struct{ content, want string }{
		"empty":        {"", ""},
		"only a mark":  {"\ufeff", ""},
		"UTF-8":        {"ö\n", "ö\n"},
		"with a mark":  {"\ufeffö\n", "ö\n"},
		"UTF-16LE":     {"\xff\xfe\xf6\x00\n\x00", "ö\n"},
		"UTF-16BE":     {"\xfe\xff\x00\xf6\x00\n", "ö\n"},
		"Windows-1252": {"a\n\xf6\n", "f: line 2 is not UTF-8. Save the file with the encoding UTF-8"},
	} {
		text, err := textfile.Decode("f", []byte(c.content))
		if err != nil {
			text = []byte(err.Error())
		}
		if string(text) != c.want {
			t.Errorf("%s: got %q, want %q", name, text, c.want)
		}
	}
}
