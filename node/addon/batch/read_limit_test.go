package batch

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/node/api"
)

func TestReadRefusesLargeFileUnparsed(t *testing.T) {
	path := filepath.Join(t.TempDir(), "large.csv")
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if err := os.Truncate(path, 257<<20); err != nil { // zeros, which parsing would refuse for another reason
		t.Fatal(err)
	}
	if _, err := Read(t.Context(), path, api.Card{}); err == nil || !strings.Contains(err.Error(), "at most 256 MB") {
		t.Errorf("got %v", err)
	}
}
