package labels_test

import (
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"testing"

	"caucus/cluster/state"
	"caucus/node/addon/labels"
)

func check(t *testing.T, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestAKillDuringAnAdditionKeepsAnUndoPoint(t *testing.T) {
	root := t.TempDir()
	l, folder := open(t, root)
	check(t, add(l, rows(0, 2)), add(l, rows(2, 5)), folder.Close())

	killedAfter := map[string]string{} // a copy of the state after each write
	folder, err := state.Disk(func(path string, data []byte) error {
		snapshot := t.TempDir()
		killedAfter[filepath.Base(path)] = snapshot
		return errors.Join(state.Replace(path, data), os.CopyFS(snapshot, os.DirFS(root)))
	}).OpenFolder(root, "bo")
	check(t, err, folder.Close()) // Windows cannot copy a locked file
	l, err = labels.Open(folder, labels.Config{}, slog.New(slog.DiscardHandler))
	check(t, err)
	_, err = l.Add(packed(rows(5, 9)))
	check(t, err)

	for file, snapshot := range killedAfter {
		t.Run("killed after writing "+file, func(t *testing.T) {
			l, _ := open(t, snapshot)
			had := l.Labels().Given["bo"]
			check(t, l.Undo())
			if want := map[int]int{5: 2, 9: 5}[had]; len(l.Rows()) != want {
				t.Errorf("undo leaves %d of %d rows, want %d", len(l.Rows()), had, want)
			}
		})
	}
}
