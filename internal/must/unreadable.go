package must

import (
	"os"
	"path/filepath"
	"testing"
)

// MakeUnreadable puts a file at path that this user cannot read, and returns a function that restores the earlier one.
// Root reads any file, so it gets a link to itself. It needs a Unix system.
func MakeUnreadable(t testing.TB, path string) (restore func()) {
	t.Helper()
	kept := filepath.Join(t.TempDir(), "kept")
	existed := os.Rename(path, kept) == nil
	if os.Geteuid() == 0 {
		NoError(t, os.Symlink(path, path))
	} else {
		NoError(t, os.WriteFile(path, nil, 0))
	}
	return func() {
		t.Helper()
		NoError(t, os.Remove(path))
		if existed {
			NoError(t, os.Rename(kept, path))
		}
	}
}
