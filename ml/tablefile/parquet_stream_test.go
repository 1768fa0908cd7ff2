package tablefile_test

import (
	"bytes"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/parquet-go/parquet-go"

	"caucus/internal/must"
	"caucus/ml/tablefile"
	"caucus/ml/tablefile/parquetfile"
)

// openFolder writes files, given as pairs of path and content, and opens their folder.
func openFolder(t *testing.T, layout tablefile.Layout, files ...string) (*tablefile.Reader, error) {
	t.Chdir(t.TempDir())
	for file := range slices.Chunk(files, 2) {
		os.MkdirAll(filepath.Dir(file[0]), 0o700)
		must.WriteFile(t, file[0], file[1])
	}
	folder, err := os.Open(".")
	must.NoError(t, err)
	defer folder.Close()
	return tablefile.Open(folder, layout)
}

func TestPartitionsAndTheOrderOfParts(t *testing.T) {
	type row struct{ A int }
	type other struct{ A float64 }
	one, two := asParquet(t, row{1}), asParquet(t, row{2})
	for _, c := range []struct {
		name, want string
		trains     bool
		files      []string
	}{
		{"2 precedes 10", "A\n1\n2\n", false, []string{"p.2.parquet", one, "p.10.parquet", two}},
		{"training keeps its order", "A\n2\n1\n", true, []string{"p.2.parquet", one, "p.10.parquet", two}},
		{"random ids are no numbers", "A\n1\n2\n", false, []string{"10a-0.parquet", one, "2bc-0.parquet", two}},
		{"partitions are columns", "A,m,c\n1,2,a/b+c\n2,10,\n", false, []string{
			"m=2/c=a%2Fb+c/0.parquet", one, "m=10/c=__HIVE_DEFAULT_PARTITION__/0.parquet", two, "m=2/.0.crc", "", "_SUCCESS", "",
		}},
		{"a stored key is not repeated", "A\n1\n", false, []string{"A=1/0.parquet", one}},
		{"not for training", "only for prediction", true, []string{"m=1/0.parquet", one}},
		{"keys must agree", `"partition n" instead of`, false, []string{"m=1/0.parquet", one, "n=1/0.parquet", two}},
		{"types must agree", `double A" instead of`, false, []string{"0.parquet", one, "1.parquet", asParquet(t, other{1})}},
		{"except in an empty part", "A\n1\n", false, []string{"0.parquet", asParquet[other](t), "1.parquet", one}},
		{"a stray file is named", "notes.txt is no", false, []string{"0.parquet", one, "notes.txt", ""}},
	} {
		t.Run(c.name, func(t *testing.T) {
			got := ""
			rows, err := openFolder(t, tablefile.Layout{Partitioned: !c.trains}, c.files...)
			if err == nil {
				got, _, err = rows.Part(9, math.MaxInt)
			}
			if got != c.want && (err == nil || !strings.Contains(err.Error(), c.want)) {
				t.Errorf("got %q, %v; want %q", got, err, c.want)
			}
		})
	}
}

func TestStreamingLimitsOnlyTheRowGroup(t *testing.T) {
	rows := slices.Repeat([]struct{ A string }{{strings.Repeat("a", 1<<20)}}, 34)
	write := func(groupRows int64) string {
		var b bytes.Buffer
		options := []parquet.WriterOption{
			parquet.Compression(&parquet.Zstd), parquet.MaxRowsPerRowGroup(groupRows),
			parquet.SkipPageBounds("A"), parquet.SkipPageStatistics("A"),
		}
		must.NoError(t, parquet.Write(&b, rows, options...))
		return b.String()
	}
	twoGroups := write(17)
	if _, err := openFolder(t, tablefile.Layout{}, "0.parquet", twoGroups); err == nil {
		t.Error("a table that is kept has no limit")
	}
	if _, err := openFolder(t, tablefile.Layout{Streamed: true}, "0.parquet", twoGroups); err != nil {
		t.Error(err)
	}
	if _, err := openFolder(t, tablefile.Layout{Streamed: true}, "0.parquet", write(34)); err == nil {
		t.Error("a row group has no limit")
	}
}

func TestAPartThatChangesIsNotRead(t *testing.T) {
	rows, err := openFolder(t, tablefile.Layout{}, "0.parquet", asParquet(t, struct{ A int }{1}))
	must.NoError(t, err)
	must.WriteFile(t, "0.parquet", asParquet(t, struct{ Other int }{1}))
	if _, err := rows.Next(); err == nil || !strings.Contains(err.Error(), "has changed") {
		t.Errorf("got %v", err)
	}
}

func TestCellTypes(t *testing.T) {
	for cells, want := range map[string]parquetfile.CellType{
		"1,,NA,-7": parquetfile.Integer, "1,2.50,1e-07,-inf": parquetfile.Float, "True,,False": parquetfile.Boolean,
		"1,007": parquetfile.String, "12E3": parquetfile.String, "True,1": parquetfile.String, ",": parquetfile.Empty,
		"123456789012345678901": parquetfile.String,
	} {
		var got parquetfile.CellType
		for cell := range strings.SplitSeq(cells, ",") {
			got = got.With(cell)
		}
		if got != want {
			t.Errorf("%s: got type %d, want %d", cells, got, want)
		}
	}
}
