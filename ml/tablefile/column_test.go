package tablefile_test

import (
	"encoding/csv"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"caucus/internal/must"
	"caucus/ml/table"
	"caucus/ml/tablefile"
)

// A way to write numbers or dates, as people, Windows and spreadsheets do.
type way struct {
	name  string
	write func(x float64) string
	comma bool // files with it have semicolons between the cells
}

// grouped writes 1234.5 with the given marks.
func grouped(x float64, group, point string) string {
	whole, part, _ := strings.Cut(fmt.Sprintf("%.2f", math.Abs(x)), ".")
	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + group + whole[i:]
	}
	if x < 0 {
		whole = "-" + whole
	}
	return whole + point + part
}

var numberWays = []way{
	{name: "plain", write: func(x float64) string { return fmt.Sprint(x) }},
	{name: "US", write: func(x float64) string { return grouped(x, ",", ".") }},
	{name: "German", write: func(x float64) string { return grouped(x, ".", ",") }, comma: true},
	{name: "French", write: func(x float64) string { return grouped(x, "\u202f", ",") }, comma: true},
	{name: "Swiss", write: func(x float64) string { return grouped(x, "’", ".") }},
	{name: "decimal comma", write: func(x float64) string { return strings.Replace(fmt.Sprint(x), ".", ",", 1) }, comma: true},
	{name: "kg", write: func(x float64) string { return fmt.Sprint(x, " kg") }},
	{name: "years", write: func(x float64) string { return fmt.Sprint(x) + map[bool]string{true: " year", false: " years"}[x == 1] }},
	{name: "dollars", write: func(x float64) string { return strings.Replace(fmt.Sprint("$", x), "$-", "-$", 1) }},
	{name: "euros", write: func(x float64) string { return grouped(x, ".", ",") + " €" }, comma: true},
	{name: "accountants", write: func(x float64) string {
		if x < 0 {
			return "(" + grouped(-x, ",", ".") + ")"
		}
		return grouped(x, ",", ".")
	}},
	{name: "long minus", write: func(x float64) string { return strings.Replace(fmt.Sprint(x), "-", "−", 1) }},
	{name: "scientific", write: func(x float64) string { return fmt.Sprintf("%.8E", x) }},
}

func dateWay(layout string) way {
	return way{name: layout, write: func(x float64) string { return time.Unix(int64(x)*24*60*60, 0).UTC().Format(layout) }}
}

var dateWays = []way{
	dateWay("2006-01-02"), dateWay("2006-01-02T15:04:05Z"), dateWay("2006-01-02 15:04:05.000"), dateWay("2006/1/2"), dateWay("2006.01.02"),
	dateWay("02.01.2006"), dateWay("2.1.06"), dateWay("02/01/2006"), dateWay("1/2/2006"), dateWay("1/2/06"), dateWay("02-01-2006"),
	dateWay("1/2/2006 3:04:05 PM"), dateWay("02/01/2006 15:04"), dateWay("Jan 2, 2006"), dateWay("2 January 2006"), dateWay("2-Jan-06"), dateWay("Monday, January 2, 2006"),
}

var unknowns = []string{"", "NA", "N/A", "nan", "-", "unknown", "None", "n.a.", "k.A.", "#N/A", `\N`, "."}

// TestRandomlyFormattedTablesRoundTrip writes random values in random ways and reads the same values back.
func TestRandomlyFormattedTablesRoundTrip(t *testing.T) {
	for seed := range uint64(300) {
		random := rand.New(rand.NewPCG(seed, 0))
		number, date := numberWays[random.IntN(len(numberWays))], dateWays[random.IntN(len(dateWays))]
		unknown := unknowns[random.IntN(len(unknowns))]
		scale := math.Pow(10, float64(1+random.IntN(6)))
		var file strings.Builder
		w := csv.NewWriter(&file)
		if number.comma || random.IntN(3) == 0 {
			w.Comma = ';'
		}
		_ = w.Write([]string{"number", "date", "word"})
		var want [][2]float64
		var words []string
		for row := range 60 {
			x := [2]float64{math.Round(random.NormFloat64()*scale*100) / 100, float64(15000 + random.IntN(5000))}
			word := []string{"red", "blue", "none", "Käse, alt", "3rd"}[random.IntN(5)]
			cells := []string{number.write(x[0]), date.write(x[1]), word}
			for i := range x {
				if row > 0 && random.IntN(10) == 0 {
					x[i], cells[i] = math.NaN(), unknown
				}
			}
			want, words = append(want, x), append(words, word)
			_ = w.Write(cells)
		}
		w.Flush()
		name := fmt.Sprintf("seed %d: %s, %s, %q", seed, number.name, date.name, unknown)
		read := readColumns(t, name, file.String())
		forms := lookAt(t, file.String())
		for j, c := range read.Columns {
			c.Read(c.Form)
			for i := range want {
				got := c.Value(i)
				if j == 2 {
					if got != table.Text(words[i]) {
						t.Errorf("%s, row %d: %v is read as %v", name, i, words[i], got)
					}
				} else if got != table.Number(want[i][j]) {
					t.Errorf("%s, row %d: %v is read as %v (%+v)", name, i, want[i][j], got, c.Form)
				}
			}
			if forms[j] != c.Form {
				t.Errorf("%s: a look finds the form %+v, not %+v", name, forms[j], c.Form)
			}
		}
	}
}

// TestAmbiguousNumberAndDateFormatsAreResolved has numbers and dates that can be read in two ways.
func TestAmbiguousNumberAndDateFormatsAreResolved(t *testing.T) {
	for _, test := range []struct{ name, cells, want, note string }{
		{"dates in order", "05/01/2023 10/01/2023 05/02/2023 10/02/2023 05/03/2023 10/03/2023", "2023-01-05", ""},
		{"latest first", "10/03/2023 05/03/2023 10/02/2023 05/02/2023 10/01/2023 05/01/2023", "2023-03-10", ""},
		{"dates in no order", "05/01/2023 10/02/2023 05/02/2023 10/01/2023", "2023-05-01", "column: 05/01/2023 was read as 1 May 2023, not as 5 January 2023."},
		{"the example differs", "1/1/2023 3/2/2023 2/3/2023", "2023-01-01", "3/2/2023 was read as 2 March 2023, not as 3 February 2023."},
		{"no date differs", "1/1/2023 1/1/2021 2/2/2022", "2023-01-01", ""},
		{"one day above 12", "05/01/2023 10/02/2023 05/02/2023 13/01/2023", "2023-01-05", ""},
		{"births", "01.02.31 01.02.75 01.02.99 01.02.12", "1931-02-01", ""},
		{"points between thousands", "1.520 830 2.990 3.720 1.111 1.222 1.333 4.444 5.555 6.666 7.777", "1520", ""},
		{"points with three digits", "1.520 2.990", "1.52", "column: 1.520 was read as 1.52, not as 1520."},
		{"commas with three digits", "1,520 2,990", "1.52", "column: 1,520 was read as 1.52, not as 1520."},
		{"commas and large numbers", "1,520 2990", "1.52", "column: 1,520 was read as 1.52, not as 1520."},
		{"an odd cell", strings.Repeat("1 2 3 4 5 ", 20) + "x7", "1", `column holds numbers, but 1 cell is something else, such as "x7".`},
		{"other units", "40kg 41kg 42kg 43kg 44kg 45kg 46kg 47kg 48kg 49kg 50kg 51kg 52kg 53kg 54kg 55kg 56kg 57kg 58kg 59kg 60kg 61kg 120lb", "40", "column is in kg: cells in lb are treated as missing."},
		{"one kind of house", "1Fam 1Fam 1Fam", "1Fam", ""},
		{"one net", "5G 5G 5G", "5G", ""},
		{"one drive", strings.Repeat("4x4 ", 60) + "4x2", "4x4", ""},
		{"two sizes", "8GB 16GB 8GB", "8", ""},
		{"house numbers", strings.Repeat("130 131 132 133 134 135 137 138 139 140 ", 4) + "136A 136B", "130", `2 cells are something else, such as "136A"`},
		{"versions", "1.2.3 1.2.4 1.10.1", "1.2.3", ""},
		{"codes", "0x1F 1_23 0x2A", "0x1F", ""},
		{"ranges", "10-20 20-30 10-20", "10-20", ""},
		{"places", "1st 2nd 3rd", "1st", ""},
	} {
		file := "column;word\n" + strings.ReplaceAll(strings.TrimSpace(test.cells), " ", ";x\n") + ";x\n"
		read := readColumns(t, test.name, file)
		cell, _, _ := strings.Cut(test.cells, " ")
		if got := read.Columns[0].Form.Read(cell).String(); got != test.want {
			t.Errorf("%s: %s is read as %s, want %s", test.name, cell, got, test.want)
		}
		if notes := strings.Join(read.Notes, "\n"); !strings.Contains(notes, test.note) || test.note == "" && notes != "" {
			t.Errorf("%s: the notes are %q, want %q", test.name, notes, test.note)
		}
	}
}

func TestCaseVariantsMergeIntoOneCategory(t *testing.T) {
	read := readColumns(t, "spellings", "label\nYES\nno\nyes\nyes\n")
	c := read.Columns[0]
	c.Read(c.Form)
	if got, want := fmt.Sprint(c.Words, c.Joined, c.Texts), "[yes no] [YES] [1 2 1 1]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func readColumns(t *testing.T, name, file string) *tablefile.Table {
	t.Helper()
	reader, err := tablefile.Open(strings.NewReader(file), tablefile.Layout{})
	if err != nil {
		t.Fatal(name, err)
	}
	read, err := tablefile.Read(reader)
	if err != nil {
		t.Fatal(name, err)
	}
	return read
}

func lookAt(t *testing.T, file string) []table.Form {
	t.Helper()
	reader, err := tablefile.Open(strings.NewReader(file), tablefile.Layout{})
	must.NoError(t, err)
	forms, err := tablefile.ScanForms(reader)
	if err != nil && err != io.EOF {
		t.Fatal(err)
	}
	return forms
}
