package tablefile_test

import (
	"bytes"
	"compress/gzip"
	"encoding/csv"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/unicode"

	"caucus/internal/must"
	"caucus/ml/tablefile"
	_ "caucus/ml/tablefile/xlsxfile"
)

// randomTable returns names and rows. The first column has numbers, and some others too.
func randomTable(r *rand.Rand) [][]string {
	names := []string{"age", "city", "price in €", "Größe", "note", "kind", "x 1"}
	rows := [][]string{names[:2+r.IntN(len(names)-1)]}
	words := []string{"Köln", "Oslo", "a, b", "x; y", "5 o'clock", "12\" pipe", "São Paulo", ""}
	isNumber := make([]bool, len(names))
	for i := range isNumber {
		isNumber[i] = i == 0 || r.IntN(2) == 0
	}
	for range 4 + r.IntN(40) {
		row := []string{fmt.Sprint(r.IntN(90))}
		for i := range rows[0][1:] {
			if isNumber[i+1] {
				row = append(row, fmt.Sprintf("%.2f", r.Float64()*100))
			} else {
				row = append(row, words[r.IntN(len(words))])
			}
		}
		rows = append(rows, row)
	}
	return rows
}

// save writes a table in one of the ordinary ways, and says how.
func save(r *rand.Rand, rows [][]string) (file []byte, how string) {
	width := len(rows[0])
	coin := func(name string) bool {
		yes := r.IntN(4) == 0
		if yes {
			how += name + ", "
		}
		return yes
	}
	pad := func(cells ...string) []string { return append(cells, make([]string, width-len(cells))...) }
	all := slices.Clone(rows)
	if coin("row of empty cells") {
		all = slices.Insert(all, 2, pad())
	}
	if coin("names again") {
		all = slices.Insert(all, 3, rows[0])
	}
	if width > 2 && coin("title") {
		all = slices.Insert(all, 0, pad("Sales of March"), pad())
	}
	if coin("note below") {
		all = append(all, pad(), pad("Source: the shop"))
	}
	if coin("empty column") {
		for i := range all {
			all[i] = append(slices.Clone(all[i]), "")
		}
	}
	var b bytes.Buffer
	w := csv.NewWriter(&b)
	w.Comma = []rune{',', ';', '|'}[r.IntN(3)]
	how += fmt.Sprintf("separator %q", w.Comma)
	w.UseCRLF = coin("CRLF")
	_ = w.WriteAll(all)
	text := b.String()
	switch r.IntN(5) {
	case 0:
		how += ", UTF-16"
		text, _ = unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text)
	case 1:
		how += ", mark"
		text = "\ufeff" + text
	case 2:
		how += ", gzip"
		b.Reset()
		z := gzip.NewWriter(&b)
		_, _ = z.Write([]byte(text))
		_ = z.Close()
		text = b.String()
	case 3:
		how += ", .xlsx"
		b.Reset()
		f := excelize.NewFile()
		for i := range all {
			_ = f.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &all[i])
		}
		_ = f.Write(&b)
		text = b.String()
	}
	return []byte(text), how
}

func TestRandomFileLayoutsGiveTheSameTable(t *testing.T) {
	for seed := range uint64(100) {
		r := rand.New(rand.NewPCG(seed, 0))
		rows := randomTable(r)
		file, how := save(r, rows)
		var want []string
		for _, row := range rows {
			want = append(want, strings.Join(row, "|"))
		}
		if got, _, err := read(bytes.NewReader(file), tablefile.Layout{}); err != nil || !slices.Equal(got, want) {
			t.Errorf("seed %d (%s): %v\ngot  %q\nwant %q", seed, how, err, got, want)
		}
	}
}

func TestSpreadsheet(t *testing.T) {
	f := excelize.NewFile()
	_ = f.SetCellValue("Sheet1", "A1", "Read me")
	_, _ = f.NewSheet("Data")
	day, _ := f.NewStyle(&excelize.Style{NumFmt: 14})
	format := `dd.mm.yyyy\ hh:mm`
	moment, _ := f.NewStyle(&excelize.Style{CustomNumFmt: &format})
	euros := `#,##0\ "days"`
	rounded, _ := f.NewStyle(&excelize.Style{CustomNumFmt: &euros})
	for i := range 3 {
		date := time.Date(2024, 3, 1+i, 8, 30, 0, 0, time.UTC)
		row := []any{date.Truncate(24 * time.Hour), date, 1234.5, true, "x"}
		if i == 0 {
			row = []any{"day", "moment", "price", "sold", "kind"}
		}
		_ = f.SetSheetRow("Data", fmt.Sprint("B", i+3), &row)
	}
	_ = f.SetCellStyle("Data", "B4", "B5", day)
	_ = f.SetCellStyle("Data", "C4", "C5", moment)
	_ = f.SetCellStyle("Data", "D4", "D5", rounded)
	var b bytes.Buffer
	must.NoError(t, f.Write(&b))
	got, notes, err := read(bytes.NewReader(b.Bytes()), tablefile.Layout{})
	want := "column1|day|moment|price|sold|kind\n|2024-03-02|2024-03-02 08:30:00|1234.5|TRUE|x\n|2024-03-03|2024-03-03 08:30:00|1234.5|TRUE|x"
	if err != nil || strings.Join(got, "\n") != want || !strings.Contains(notes, "the sheet Data") {
		t.Errorf("got %q, %v, notes %q", got, err, notes)
	}
	if _, _, err := read(bytes.NewReader(b.Bytes()), tablefile.Layout{Sheet: "Date"}); err == nil || !strings.Contains(err.Error(), "Sheet1, Data") {
		t.Errorf("a sheet that is not there: %v", err)
	}
}

// The serial numbers are those of pandas' to_excel.
func TestSpreadsheetDatesBefore1900(t *testing.T) {
	for _, c := range []struct {
		serial   float64
		from1904 bool
		want     string
	}{
		{-4615, false, "1887-05-12"},
		{-4614.75, false, "1887-05-12 06:00:00"},
		{-1, false, "1899-12-29"},
		{1, false, "1900-01-01"},
		{-1, true, "1903-12-31"},
		{-0.5, false, "-0.50000000"},
		{-1e7, false, "-10000000.00000000"},
	} {
		f := excelize.NewFile()
		_ = f.SetWorkbookProps(&excelize.WorkbookPropsOptions{Date1904: &c.from1904})
		day, _ := f.NewStyle(&excelize.Style{NumFmt: 22})
		_ = f.SetSheetCol("Sheet1", "A1", &[]any{"born", c.serial})
		_ = f.SetCellStyle("Sheet1", "A2", "A2", day)
		file, _ := f.WriteToBuffer()
		if got, _, err := read(file, tablefile.Layout{}); err != nil || !slices.Equal(got, []string{"born", c.want}) {
			t.Errorf("%v: got %q, %v, want %s", c.serial, got, err, c.want)
		}
	}
}

func TestSpreadsheetHandlesPercentsMergesAndHiddenSheets(t *testing.T) {
	f := excelize.NewFile()
	for _, sheet := range []string{"Old", "Data"} {
		_, _ = f.NewSheet(sheet)
		_ = f.SetSheetRow(sheet, "A1", &[]any{"shop", "rebate"})
		for i, rebate := range []any{0.07, -0.125, 1, "#CALC!", 0} {
			_ = f.SetCellValue(sheet, fmt.Sprint("B", i+2), rebate)
			_ = f.SetCellValue(sheet, fmt.Sprint("A", i+2), sheet)
		}
	}
	_ = f.SetSheetRow("Sheet1", "A1", &[]any{"sheet", "what it has"})
	_ = f.SetSheetRow("Sheet1", "A2", &[]any{"Data", "the shops"})
	_ = f.SetSheetVisible("Old", false)
	_ = f.MergeCell("Data", "A2", "A4")
	_ = f.SetCellValue("Data", "A2", "Lund")
	percent, _ := f.NewStyle(&excelize.Style{NumFmt: 9})
	_ = f.SetCellStyle("Data", "B1", "B6", percent)
	b, err := f.WriteToBuffer()
	must.NoError(t, err)
	got, _, err := read(b, tablefile.Layout{})
	if want := "shop|rebate Lund|7% Lund|-12.5% Lund|100% Data|#CALC! Data|0%"; err != nil || strings.Join(got, " ") != want {
		t.Errorf("got %q, %v", got, err)
	}
}

// Whatever encoding/csv writes comes back as it was.
func TestQuotesAndBackslashesRoundTrip(t *testing.T) {
	r := rand.New(rand.NewPCG(0, 0))
	for range 2000 {
		cells := make([]string, 3)
		for range 10 {
			cells[r.IntN(3)] += string("\"\\,\n x'"[r.IntN(7)])
		}
		b := bytes.NewBufferString("a,b,c\n")
		_ = csv.NewWriter(b).WriteAll([][]string{cells})
		if got, _, err := read(b, tablefile.Layout{Clean: true}); err != nil || len(got) != 2 || got[1] != strings.Join(cells, "|") {
			t.Fatalf("%q is read as %q, %v", cells, got, err)
		}
	}
}

func TestSmallCategoricalSheetIsChosenOverLaterSheet(t *testing.T) {
	f := excelize.NewFile()
	_, _ = f.NewSheet("Other")
	_ = f.SetSheetRow("Sheet1", "A1", &[]any{"outlook", "play"})
	for i := range 14 {
		_ = f.SetSheetRow("Sheet1", fmt.Sprint("A", i+2), &[]any{[]string{"sun", "rain", "fog"}[i%3], []string{"yes", "no"}[i%2]})
	}
	for i := range 40 {
		_ = f.SetSheetRow("Other", fmt.Sprint("A", i+1), &[]any{i, i * i})
	}
	b, err := f.WriteToBuffer()
	must.NoError(t, err)
	if got, notes, err := read(b, tablefile.Layout{}); err != nil || got[0] != "outlook|play" {
		t.Errorf("got %q, %v", notes, err)
	}
}
