package state_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
)

func TestOpenFolderRemovesLeftoverTempFiles(t *testing.T) {
	root := t.TempDir()
	stays := map[string]bool{
		"labels.jsonl.71.tmp":   false,
		"labels.jsonl":          true,
		"labels.jsonl.1":        true,
		"labels.jsonl.20260131": true,
	}
	must.NoError(t, os.Mkdir(filepath.Join(root, "ana"), 0o700))
	for name := range stays {
		must.WriteFile(t, filepath.Join(root, "ana", name), "{}")
	}
	folder, err := state.OpenFolder(root, "ana")
	must.NoError(t, err)
	defer folder.Close()
	for name, want := range stays {
		if _, err := os.Stat(folder.Path(name)); (err == nil) != want {
			t.Errorf("%s: %v, but should stay: %v", name, err, want)
		}
	}
}

func TestAFailedWriteNamesTheFile(t *testing.T) {
	path := filepath.Join(t.TempDir(), "gone", "team.caucus")
	err := state.Replace(path, nil)
	if err == nil || !strings.HasPrefix(err.Error(), "cannot write "+path+": ") || strings.Contains(err.Error(), ".tmp") {
		t.Errorf("got %v", err)
	}
}

func TestWriteOrRetryEventuallyWritesLatestContent(t *testing.T) {
	folder, err := state.OpenFolder(t.TempDir(), "ana")
	must.NoError(t, err)
	defer folder.Close()
	for _, err := range []error{
		folder.WriteOrRetry("later/kept", []byte("old")),
		folder.WriteOrRetry("later/kept", []byte("new")),
		folder.WriteOrRetry("later/removed", nil),
		folder.Write("later/written", nil),
	} {
		if err == nil {
			t.Fatal("a file was written into a folder that is not there")
		}
	}
	folder.Remove("later/removed")
	must.NoError(t, os.Mkdir(folder.Path("later"), 0o700))
	must.Eventually(t, func() error {
		if text, _ := os.ReadFile(folder.Path("later/kept")); string(text) != "new" {
			return fmt.Errorf("the file has %q", text)
		}
		return nil
	})
	folder.Close()
	if files, _ := os.ReadDir(folder.Path("later")); len(files) != 1 {
		t.Errorf("only what is kept should come later: %v", files)
	}
}
