//go:build full

package tablefile_test

import (
	"fmt"
	"strings"
	"testing"

	"caucus/ml/tablefile"
)

func TestGzipHasTheLimitsOfZip(t *testing.T) {
	var rows strings.Builder
	for i := range 1 << 17 { // a zip file packs these a hundred times, and gzip packs that again
		fmt.Fprintf(&rows, "%d,%s\n", i%100, strings.Repeat("a", 300))
	}
	for name, file := range map[string]string{
		"CSV":         gzipped("a,b\n" + strings.Repeat("1,"+strings.Repeat("a", 1100)+"\n", 1<<15)),
		"JSON Lines":  gzipped(strings.Repeat(`{"a":1,"b":"`+strings.Repeat("a", 2200)+"\"}\n", 1<<14)),
		"zip in gzip": gzipped(zipped("a.csv", "a,b\n"+rows.String())),
	} {
		reader, err := tablefile.Open(strings.NewReader(file), tablefile.Layout{})
		if err == nil {
			_, err = tablefile.ScanForms(reader)
		}
		if err == nil || !strings.Contains(err.Error(), "too large to read from a") {
			t.Errorf("%s of %d bytes: %v", name, len(file), err)
		}
	}
}
