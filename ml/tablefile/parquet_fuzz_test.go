package tablefile_test

import (
	"math"
	"os"
	"path/filepath"
	"testing"

	"caucus/ml/tablefile"
)

// A damaged Parquet file causes no panic. dataset.FuzzTableBytes cannot test that, since only local files are read.
func FuzzParquet(f *testing.F) {
	for _, name := range []string{"types", "zones"} {
		content, err := os.ReadFile("testdata/" + name + ".parquet")
		if err != nil {
			f.Fatal(err)
		}
		f.Add(content)
	}
	path := filepath.Join(f.TempDir(), "t.parquet")
	f.Fuzz(func(t *testing.T, content []byte) {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		file, err := os.Open(path)
		if err != nil {
			t.Fatal(err)
		}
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
