package settings

import (
	"errors"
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

// CheckReadable returns an error if the settings of any node cannot be read. They may decide which node starts, and have
// restrictions that another one inherits. Call it before the other methods, which take such a file for a damaged one.
func (r Root) CheckReadable() error {
	folders, err := state.ReadDir(r.Path)
	for _, f := range folders {
		path := filepath.Join(r.Path, f.Name())
		if info, err := os.Stat(path); err == nil && !info.IsDir() {
			continue
		}
		if _, err := state.Peek(path); errors.Is(err, state.ErrUnreadable) {
			return err
		}
		files := &checkedFiles{Files: r.Peek(path)}
		ReadLast(files)
		if files.err != nil {
			return files.err
		}
	}
	return err
}

// checkedFiles remembers the first file that could not be read.
type checkedFiles struct {
	state.Files
	err error
}

func (c *checkedFiles) ReadFile(file string) ([]byte, error) {
	content, err := c.Files.ReadFile(file)
	if c.err == nil && errors.Is(err, state.ErrUnreadable) {
		c.err = err
	}
	return content, err
}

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
