package batch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/internal/must"
	"caucus/node/api"
)

func TestReadRefusesLargeFileUnparsed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large.csv")
	must.WriteFile(t, path, "")
	must.NoError(t, os.Truncate(path, 257<<20)) // zeros, which parsing would refuse for another reason
	if _, err := Read(t.Context(), path, api.Card{}); err == nil || !strings.Contains(err.Error(), "at most 256 MB") {
		t.Errorf("got %v", err)
	}
}
