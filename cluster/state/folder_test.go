package state_test

import (
	"strings"
	"testing"

	"caucus/cluster/identity"
	"caucus/cluster/state"
	"caucus/internal/must"
)

func TestFolder(t *testing.T) {
	root := t.TempDir()
	open := func(want string) *state.Folder {
		t.Helper()
		f, err := state.OpenFolder(root, "ana")
		must.NoError(t, err)
		if f.Name() != want {
			t.Errorf("got the name %q, want %q", f.Name(), want)
		}
		return f
	}
	first, second := open("ana"), open("ana-2")
	defer second.Close() // Windows cannot delete a locked folder
	id := first.Key().ID()
	if id == second.Key().ID() {
		t.Error("two nodes have the same key")
	}
	token := identity.NewToken()
	must.NoError(t, first.SetToken(token, 7))
	first.Close()
	first = open("ana")
	if got, number := first.Token(); got != token || number != 7 || first.Key().ID() != id {
		t.Error("the folder forgot its key or its token")
	}
	first.Close()

	must.WriteFile(t, first.Path("secret.json"), "{")
	if _, err := state.OpenFolder(root, "ana"); err == nil || !strings.Contains(err.Error(), "damaged") {
		t.Error(err)
	}
	for _, name := range []string{"", "../ana", "a/b", ".", "a\x1b[31m", strings.Repeat("a", 61)} {
		if _, err := state.OpenFolder(root, name); err == nil {
			t.Errorf("%q became a folder", name)
		}
	}
}

// A new node renames the folder while a call of the old node may still read the name. This test needs -race.
func TestRenameWhileInUse(t *testing.T) {
	f, err := state.OpenFolder(t.TempDir(), "ana")
	must.NoError(t, err)
	defer f.Close()
	read := make(chan string, 1)
	go func() { read <- f.Name() }()
	f.Rename("ben")
	if during := <-read; during != "ana" && during != "ben" || f.Name() != "ben" {
		t.Errorf("the name was %q, and is %q", during, f.Name())
	}
}
