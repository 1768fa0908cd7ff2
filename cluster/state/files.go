package state

import "path/filepath"

// Files reads a state directory in the current format. An open Folder is one. For the folder of another node, which may
// be running or older, use package migrate.
type Files interface {
	Path(file string) string
	ReadFile(file string) ([]byte, error)
}

// A Dir is the path of a state directory, whose files are read as they are.
type Dir string

// Path returns the path of a file in the directory.
func (d Dir) Path(file string) string { return filepath.Join(string(d), file) }

// ReadFile returns the content of a file in the directory.
func (d Dir) ReadFile(file string) ([]byte, error) { return ReadFile(d.Path(file)) }

// ReadFile returns the content of a file in the folder.
func (f *Folder) ReadFile(file string) ([]byte, error) { return ReadFile(f.Path(file)) }
