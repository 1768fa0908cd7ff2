//go:build bench

package bench

import (
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/parquet-go/parquet-go"

	"caucus/bench/goal"
	"caucus/internal/must"
)

// TestStreamedParquet scores one and ten million rows of 20 features, from Parquet to Parquet. The model is linear, so
// that it does not hide the cost of the files. They need 4 GB of disk.
func TestStreamedParquet(t *testing.T) {
	program := build(t)
	model := filepath.Join(t.TempDir(), "model.caucus")
	output(t, program, "train", randomParquet(t, 2000, true), "--label", "y", "--model", "linear", "--save", model)

	score := func(rows int) (seconds, megabytes float64) {
		out := filepath.Join(t.TempDir(), "out.parquet")
		cmd := exec.Command(program, "consensus", model, randomParquet(t, rows, false), "--save", out)
		if said, err := cmd.CombinedOutput(); err != nil || countParquetRows(t, out) != rows {
			t.Fatalf("%d rows were not scored: %v\n%s", rows, err, said)
		}
		seconds = (cmd.ProcessState.UserTime() + cmd.ProcessState.SystemTime()).Seconds()
		megabytes = peak(cmd) / 1e6
		fmt.Printf("%-58s %.1f CPU s, %.0f MB\n", fmt.Sprint(rows, " Parquet rows"), seconds, megabytes)
		return seconds, megabytes
	}
	short, _ := score(1_000_000)
	long, megabytes := score(10_000_000)
	if !goal.AtMost("memory for ten million Parquet rows", megabytes, "MB", 400) {
		t.Error("the rows are not streamed")
	}
	if !goal.AtMost("their CPU time, against one million", long/short, "times", 12) {
		t.Error("the time grows faster than the file")
	}
}

// randomParquet writes a table in groups of 100,000 rows. Its target y is the sign of the last feature.
func randomParquet(t *testing.T, rows int, hasTarget bool) string {
	const features = 20
	columns := parquet.Group{}
	for j := range features {
		columns[fmt.Sprintf("x%02d", j)] = parquet.Optional(parquet.Leaf(parquet.DoubleType))
	}
	if hasTarget {
		columns["y"] = parquet.Leaf(parquet.BooleanType)
	}
	file, err := os.Create(filepath.Join(t.TempDir(), "rows.parquet"))
	must.NoError(t, err)
	schema := parquet.NewSchema("rows", columns)
	w := parquet.NewWriter(file, schema, parquet.MaxRowsPerRowGroup(100_000), parquet.Compression(&parquet.Snappy))
	random := rand.New(rand.NewPCG(1, 2))
	batch := make([]parquet.Row, 1000)
	for range rows / len(batch) {
		for i, row := range batch {
			row = row[:0]
			for j := range features {
				row = append(row, parquet.DoubleValue(random.NormFloat64()).Level(0, 1, j))
			}
			if hasTarget {
				row = append(row, parquet.BooleanValue(row[features-1].Double() > 0).Level(0, 0, features))
			}
			batch[i] = row
		}
		if _, err := w.WriteRows(batch); err != nil {
			t.Fatal(err)
		}
	}
	must.NoError(t, w.Close(), file.Close())
	return file.Name()
}

func countParquetRows(t *testing.T, path string) int {
	file, err := os.Open(path)
	must.NoError(t, err)
	defer file.Close()
	return int(parquet.NewGenericReader[any](file).NumRows())
}
