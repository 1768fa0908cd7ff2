package lend_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"caucus/cluster/identity"
	"caucus/node/addon/lend"
	"caucus/node/team"
)

func TestACopyIsSavedWhenTheDiskAllowsIt(t *testing.T) {
	root := filepath.Join(t.TempDir(), "Ana [work]")
	copies, stop := open(t, root)
	lent := filepath.Join(root, "ana", "lent")
	if err := os.Remove(lent); err != nil {
		t.Fatal(err)
	}
	m := fitted(t, "tree")
	s, bo := &sender{file: pack(t, m)}, lender(1, m.Card())
	if err := copies.FetchUnsigned(bo, s.ask); err != nil || copies.All()["bo"] == nil {
		t.Fatalf("the copy should vote, and be saved later: %v", err)
	}
	if err := os.Mkdir(lent, 0o700); err != nil {
		t.Fatal(err)
	}
	stop()
	if copies, _ = open(t, root); copies.All()["bo"] == nil {
		t.Error("after a restart, the copy is gone")
	}
}

func TestNoCopyIsFetchedWithoutRoom(t *testing.T) {
	copies, _ := open(t, t.TempDir())
	m := fitted(t, "bayes")
	s, last := &sender{file: pack(t, m)}, lender(1, m.Card())
	for i := range lend.MaxCopies {
		member := lender(1, m.Card())
		member.ID = identity.ID(fmt.Sprint(i))
		if err := copies.FetchUnsigned(member, s.ask); err != nil {
			t.Fatal(err)
		}
	}
	s.sends = 0
	if err := copies.FetchUnsigned(last, s.ask); err == nil || s.sends != 0 || copies.LacksUnsigned(last) {
		t.Errorf("%d bytes of one more came: %v", s.sends, err)
	}
	copies.Prune(func(id identity.ID, _ team.Edition) bool { return id != "0" })
	if !copies.LacksUnsigned(last) {
		t.Error("it is not fetched, although there is room now")
	}
}
