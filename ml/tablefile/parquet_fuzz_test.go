package tablefile_test

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"caucus/internal/must"
	"caucus/ml/tablefile"
)

// A damaged Parquet file causes no panic. dataset.FuzzTableBytes cannot test that, since only local files are read.
func FuzzParquet(f *testing.F) {
	for _, name := range []string{"types", "zones"} {
		content, err := os.ReadFile("testdata/" + name + ".parquet")
		must.NoError(f, err)
		f.Add(content)
	}
	path := filepath.Join(f.TempDir(), "t.parquet")
	f.Fuzz(func(t *testing.T, content []byte) {
		must.WriteFile(t, path, content)
		file, err := os.Open(path)
		must.NoError(t, err)
		defer file.Close()
		reader, err := tablefile.Open(file, tablefile.Layout{})
		if err != nil {
			return
		}
		if _, rows, _ := reader.Part(1000, math.MaxInt); rows > 1000 {
			t.Errorf("got %d rows, want at most 1000", rows)
		}
	})
}
