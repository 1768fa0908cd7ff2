package labels_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"caucus/cluster/state"
	"caucus/internal/must"
	"caucus/node/addon/labels"
)

func TestAKillDuringAnAdditionKeepsAnUndoPoint(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	must.NoError(t, add(l, rows(0, 2)), add(l, rows(2, 5)), folder.Close())

	killedAfter := map[string]string{} // a copy of the state after each write
	folder, err := state.Disk(func(path string, data []byte) error {
		snapshot := t.TempDir()
		killedAfter[filepath.Base(path)] = snapshot
		return errors.Join(state.Replace(path, data), os.CopyFS(snapshot, os.DirFS(root)))
	}).OpenFolder(root, "bo")
	must.NoError(t, err, folder.Close()) // Windows cannot copy a locked file
	l, err = labels.Open(folder, labels.Config{}, slog.New(slog.DiscardHandler))
	must.NoError(t, err)
	_, err = l.Add(packed(rows(5, 9)))
	must.NoError(t, err)

	for file, snapshot := range killedAfter {
		t.Run("killed after writing "+file, func(t *testing.T) {
			l, _ := open(t, snapshot)
			had := l.Labels().Given["bo"]
			must.NoError(t, l.Undo())
			if want := map[int]int{5: 2, 9: 5}[had]; len(l.Rows()) != want {
				t.Errorf("undo leaves %d of %d rows, want %d", len(l.Rows()), had, want)
			}
		})
	}
}
