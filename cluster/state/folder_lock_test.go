package state_test

import (
	"testing"
	"testing/synctest"
	"time"

	"caucus/cluster/state"
	"caucus/internal/must"
)

func TestOpenFolderWaitsOnlyForStoppingLockHolder(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		root := t.TempDir()
		open := func(want string) *state.Folder {
			folder, err := state.OpenFolder(root, "ana")
			must.NoError(t, err)
			if folder.Name() != want {
				t.Errorf("opened %s, want %s", folder.Name(), want)
			}
			return folder
		}
		first := open("ana")
		open("ana-2").Close()
		first.MarkStopping()
		open("ana-2").Close() // the first one hangs
		time.AfterFunc(time.Second, func() { first.Close() })
		open("ana").Close()
	})
}
