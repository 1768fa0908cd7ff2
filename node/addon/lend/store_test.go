package lend_test

import (
	"os"
	"path/filepath"
	"testing"

	"caucus/cluster/identity"
	"caucus/internal/must"
	"caucus/node/model/lent"
	"caucus/node/team"
)

func TestLentModelIsSavedOnceDiskRecovers(t *testing.T) {
	root := filepath.Join(t.TempDir(), "Ana [work]")
	copies, stop := open(t, root)
	folder := filepath.Join(root, "ana", "lent")
	must.NoError(t, os.Remove(folder))
	m := fitted(t, "tree")
	s := &sender{file: pack(t, m)}
	if err := copies.Borrow(bo, 1, m.Card(), s.file, s.ask); err != nil || runOf(copies) != 1 {
		t.Fatalf("the copy should vote, and be saved later: %v", err)
	}
	must.NoError(t, os.Mkdir(folder, 0o700))
	stop()
	if copies, _ = open(t, root); runOf(copies) != 1 {
		t.Error("after a restart, the copy is gone")
	}
}

func TestUnreadableLentModelIsKeptAndCorruptOneDeleted(t *testing.T) {
	root := t.TempDir()
	unreadable, damaged := filepath.Join(root, "ana", "lent", "bo"), filepath.Join(root, "ana", "lent", "cy")
	// An empty folder can be removed like a file, and reading it fails on every system, even for root.
	must.NoError(t, os.MkdirAll(unreadable, 0o700))
	must.WriteFile(t, damaged, "{")
	open(t, root)
	if left, _ := os.ReadDir(filepath.Dir(damaged)); len(left) != 1 || left[0].Name() != "bo" {
		t.Errorf("want only the unreadable copy to stay, got %v", left)
	}
}

func TestLentModelIsNotFetchedBeyondCountLimit(t *testing.T) {
	copies, _ := open(t, t.TempDir())
	m := fitted(t, "bayes")
	s := &sender{file: pack(t, m)}
	var other *identity.Key
	for range lent.MaxCopies {
		other = identity.Generate()
		must.NoError(t, copies.Borrow(other, 1, m.Card(), s.file, s.ask))
	}
	s.sends = 0
	if err := copies.Borrow(bo, 1, m.Card(), s.file, s.ask); err == nil || s.sends != 0 {
		t.Errorf("%d bytes of one more came: %v", s.sends, err)
	}
	copies.Prune(func(id identity.ID, _ team.Edition) bool { return id != other.ID() })
	if err := copies.Borrow(bo, 1, m.Card(), s.file, s.ask); err != nil || runOf(copies) != 1 {
		t.Errorf("it is not fetched, although there is room now: %v", err)
	}
}
