package tablefile_test

import (
	"fmt"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"caucus/internal/must"
	"caucus/ml/tablefile"
	_ "caucus/ml/tablefile/xlsxfile"
)

const sortedRows = 20_000

// sortedTable returns a table in each format. Its rows have their index, and are sorted by ten classes.
func sortedTable(t *testing.T) map[string]string {
	type row struct {
		Index int
		Class string
	}
	var rows []row
	var csv, lines strings.Builder
	csv.WriteString("Index,Class\n")
	book := excelize.NewFile()
	sheet, _ := book.NewStreamWriter("Sheet1")
	sheet.SetRow("A1", []any{"Index", "Class"})
	for i := range sortedRows {
		class := fmt.Sprintf("kind %c", 'a'+i*10/sortedRows)
		rows = append(rows, row{i, class})
		fmt.Fprintf(&csv, "%d,%s\n", i, class)
		fmt.Fprintf(&lines, `{"Index":%d,"Class":%q}`+"\n", i, class)
		sheet.SetRow(fmt.Sprint("A", i+2), []any{i, class})
	}
	sheet.Flush()
	workbook, err := book.WriteToBuffer()
	must.NoError(t, err)
	return map[string]string{
		"CSV": csv.String(), "gzip": gzipped(csv.String()), "JSON Lines": lines.String(),
		"Excel": workbook.String(), "Parquet": asParquet(t, rows...),
	}
}

func readAtMost(t *testing.T, content string, cells, bytes int) *tablefile.Table {
	path := filepath.Join(t.TempDir(), "table")
	must.WriteFile(t, path, content)
	file, err := os.Open(path)
	must.NoError(t, err)
	defer file.Close()
	reader, err := tablefile.Open(file, tablefile.Layout{})
	must.NoError(t, err)
	table, err := tablefile.ReadAtMost(reader, cells, bytes)
	must.NoError(t, err)
	return table
}

func TestLargeTableIsSampledUniformlyAndInOrder(t *testing.T) {
	const rows = 5000
	formats := sortedTable(t)
	want := readAtMost(t, formats["CSV"], 2*rows, math.MaxInt).InFile
	for format, content := range formats {
		t.Run(format, func(t *testing.T) {
			table := readAtMost(t, content, 2*rows, math.MaxInt)
			if table.Rows > rows || table.Rows < rows*0.93 || !slices.Equal(table.InFile, want) || !slices.IsSorted(want) {
				t.Fatalf("the sample has %d rows, from %v", table.Rows, table.InFile[:5])
			}
			if note := fmt.Sprintf("%d of the file's %d rows", table.Rows, sortedRows); !strings.Contains(fmt.Sprint(table.Notes), note) {
				t.Errorf("the notes are %q", table.Notes)
			}
			index, class := table.Columns[0], table.Columns[1]
			index.Read(index.Form)
			class.Read(class.Form)
			for i, inFile := range table.InFile {
				if index.Numbers[i] != float64(inFile) || class.Value(i).String() != fmt.Sprintf("kind %c", 'a'+inFile*10/sortedRows) {
					t.Fatalf("row %d of the file has become %v, %v", inFile, index.Value(i), class.Value(i))
				}
			}
			if index.CountNonMissing() != table.Rows {
				t.Errorf("the evidence is that of %d rows", index.CountNonMissing())
			}
			for _, n := range class.CategoryCounts() {
				if math.Abs(float64(n-table.Rows/10)) > 60 { // three standard deviations
					t.Errorf("the classes have %v rows", class.CategoryCounts())
				}
			}
		})
	}
}

func TestSampleFavoursNoPositionInACycle(t *testing.T) {
	table := readAtMost(t, "a,b\n"+strings.Repeat("1,x\n", 200_000), 100_000, math.MaxInt)
	for _, period := range []int{2, 3, 7, 10, 16} {
		counts := make([]float64, period)
		for _, index := range table.InFile {
			counts[index%period]++
		}
		if mean := float64(table.Rows / period); slices.Max(counts)-slices.Min(counts) > 6*math.Sqrt(mean) {
			t.Errorf("the positions in a cycle of %d have %v rows", period, counts)
		}
	}
}

func TestLongTextsAreSampled(t *testing.T) {
	file := "text,y\n" + strings.Repeat(strings.Repeat("a", 99)+",x\n", 4000)
	table := readAtMost(t, file, math.MaxInt, 100_000)
	if table.Rows > 1000 || table.Rows < 900 || table.InFile[table.Rows-1] < 3900 {
		t.Errorf("the sample has %d rows, up to row %d", table.Rows, table.InFile[table.Rows-1])
	}
	if whole := readAtMost(t, file, 8000, 400_000); whole.Rows != 4000 || whole.Notes != nil {
		t.Errorf("a table at the limits has %d rows, and the notes %q", whole.Rows, whole.Notes)
	}
}
