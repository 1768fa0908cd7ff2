package tablefile_test

import (
	"encoding/csv"
	"slices"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

// FuzzValidCSV reads what encoding/csv has written. Being lenient with other files must not change such a one.
func FuzzValidCSV(f *testing.F) {
	cells := []string{"x", `17"`, `C:\`, `a, b\`, `a\",b`, "a\\\"\nb", "\"\n\"", `{"a": "\"", "b": 1}`, "a;b|c, d", `"a"`}
	for i, a := range cells {
		for j, b := range cells {
			f.Add(a, b, uint8(i+j))
		}
	}
	f.Add(`\",`, `|"`, uint8(3))
	f.Add(`17\",`+strings.Repeat("\nand more", 500), "x", uint8(0))
	f.Fuzz(func(t *testing.T, a, b string, way uint8) {
		if strings.ContainsFunc(a+b, func(r rune) bool { return r < ' ' && r != '\n' || r > '~' }) {
			return // such characters tell the encoding, or the separator
		}
		rows := [][]string{{"n", "a", "b"}, {"1", a, b}, {"2", b, a}, {"3", "x", a}, {"4", "x", "y"}}
		var file strings.Builder
		w := csv.NewWriter(&file)
		w.Comma, w.UseCRLF = rune(",;|"[way%3]), way%2 == 0
		must.NoError(t, w.WriteAll(rows))
		got, _, err := read(strings.NewReader(file.String()), tablefile.Layout{Clean: true})
		same := func(line string, row []string) bool {
			return strings.ReplaceAll(line, " ", "") == strings.ReplaceAll(strings.Join(row, "|"), " ", "")
		}
		if !slices.EqualFunc(got, rows, same) {
			t.Errorf("%q is read as %q, %v", file.String(), got, err)
		}
	})
}
