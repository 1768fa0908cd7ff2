package agent

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cmd/caucus/agent/loader"
)

func TestAHugeModelFileIsRefusedUnread(t *testing.T) {
	for start, want := range map[string]string{
		"\x1f\x8b":   "is 100 MB",
		"\x08":       "is 1000 MB",
		`{"learner"`: "is 1000 MB",
		"\x80":       "This is a pickle",
	} {
		path := filepath.Join(t.TempDir(), "huge")
		if err := os.WriteFile(path, []byte(start), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Truncate(path, 1001<<20); err != nil { // most file systems need no room for it
			t.Fatal(err)
		}
		if _, err := loader.LoadModel(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", start, err, want)
		}
		os.Remove(path)
	}
}
