package loader

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cmd/caucus/terminal"
	"caucus/internal/must"
)

func TestDropSavedUnderAGarbledNameDoesNotLapse(t *testing.T) {
	path := filepath.Join(t.TempDir(), "table.csv")
	text := "ciąża,пол,имя,y\n" + strings.Repeat("4,3,5,no\n6,2,7,yes\n", 20)
	must.WriteFile(t, path, text)
	for drop, want := range map[string]string{
		"ci¹¿a":       "dropped ciąża under",
		"ïîë":         "dropped пол under",
		"ci¹¿a,ciąża": "<nil>",
		"ci¹¿e":       "<nil>",
	} {
		t.Run(drop, func(t *testing.T) {
			spec := Spec{IsQuiet: true}
			spec.Data = path
			spec.Drop = strings.Split(drop, ",")
			spec.Optional = spec.Drop
			if _, err := (Loader{Progress: terminal.New(io.Discard, io.Discard).Progress}).OpenTable(spec); !strings.Contains(fmt.Sprint(err), want) {
				t.Errorf("got %v, want %s", err, want)
			}
		})
	}
}
