package settings

import (
	"os"
	"path/filepath"
	"slices"

	"caucus/cluster/state"
)

// A Root is the directory with the state directories of a user's nodes. Get one from migrate.Root.
type Root struct {
	Path string
	Peek func(folder string) state.Files // reads a state directory without changing it
}

// Node reads the state directory of that name, which need not exist.
func (r Root) Node(folder string) *Last { return ReadLast(r.Peek(filepath.Join(r.Path, folder))) }

// All returns all nodes, including those of notebooks.
func (r Root) All() (nodes []*Last) {
	folders, _ := os.ReadDir(r.Path) // the directory does not exist before the first start
	for _, f := range folders {
		nodes = append(nodes, r.Node(f.Name()))
	}
	return nodes
}

// Served returns the nodes that "caucus serve" has started, the newest first.
func (r Root) Served() []*Last {
	nodes := slices.DeleteFunc(r.All(), func(l *Last) bool { return !l.WasServed() })
	slices.SortStableFunc(nodes, func(a, b *Last) int { return b.served.Compare(a.served) })
	return nodes
}
