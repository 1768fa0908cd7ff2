//go:build unix

package state_test

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
)

func TestFolderWithAnUnreadableFileDoesNotOpen(t *testing.T) {
	for _, file := range []string{"secret.json", "serve.yaml", "lent/bo"} {
		t.Run(file, func(t *testing.T) {
			root := t.TempDir()
			path := filepath.Join(root, "ana", file)
			must.NoError(t, os.MkdirAll(filepath.Dir(path), 0o700))
			must.MakeUnreadable(t, path)
			_, err := state.OpenFolder(root, "ana")
			if !errors.Is(err, state.ErrUnreadable) || !strings.Contains(err.Error(), path) {
				t.Errorf("got %v, want an error that names the file", err)
			}
			if files, _ := os.ReadDir(filepath.Join(root, "ana")); len(files) != 2 {
				t.Errorf("want nothing new but the lock, got %v", files)
			}
		})
	}
}

func TestOnlyRootRefusesAnotherUsersFolder(t *testing.T) {
	if os.Geteuid() != 0 {
		// Like a Kubernetes volume, /tmp belongs to root, and this user may write there.
		path := must.Value(os.MkdirTemp("/tmp", "caucus"))
		must.NoError(t, os.Remove(path), state.MakeDir("/tmp", path), os.Remove(path))
		return
	}
	parent := t.TempDir()
	must.NoError(t, os.Chown(parent, 65532, 65532))
	if _, err := state.OpenFolder(filepath.Join(parent, "nodes"), "ana"); err == nil || !strings.Contains(err.Error(), "user 65532") {
		t.Errorf("got %v, want an error that names the owner", err)
	}
	if files, _ := os.ReadDir(parent); len(files) > 0 {
		t.Errorf("root has left %v", files)
	}
	home := filepath.Join(parent, "own") // only the state directory counts, and not the folder around it
	must.NoError(t, state.MakeDir(home, filepath.Join(home, "running")))
}
