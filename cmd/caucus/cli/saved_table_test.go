package cli

import (
	"os"
	"path/filepath"
	"testing"

	"caucus/internal/must"
	"caucus/node/addon/hiddentest/split"
)

func TestSavedTableHasBOMOnlyForExcel(t *testing.T) {
	for _, c := range []struct {
		csv   string
		plain bool
		want  string
	}{
		{"x,y\n1,=a\n", false, "x,y\n1,'=a\n"},
		{"größe,y\n1,a\n", false, "\ufeffgröße,y\n1,a\n"},
		{"größe,y\n1,a\n", true, "größe,y\n1,a\n"},
	} {
		path := filepath.Join(t.TempDir(), "table.csv")
		for _, plain := range []bool{!c.plain, c.plain} { // saving identical rows twice is allowed
			must.NoError(t, saveTable(&split.HandOut{CSV: []byte(c.csv)}, path, plain))
		}
		if got, _ := os.ReadFile(path); string(got) != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}
