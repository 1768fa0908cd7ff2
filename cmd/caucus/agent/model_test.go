package agent

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cmd/caucus/agent/loader"
	"caucus/internal/must"
)

func TestAHugeModelFileIsRefusedUnread(t *testing.T) {
	for start, want := range map[string]string{
		"\x1f\x8b":   "is 100 MB",
		"\x08":       "is 1000 MB",
		`{"learner"`: "is 1000 MB",
		"\x80":       "This is a pickle",
	} {
		path := filepath.Join(t.TempDir(), "huge")
		must.WriteFile(t, path, start)
		must.NoError(t, os.Truncate(path, 1001<<20)) // most file systems need no room for it
		if _, err := loader.LoadModel(path); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", start, err, want)
		}
		os.Remove(path)
	}
}
