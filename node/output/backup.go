package output

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"os"
)

// KeepCopy copies the existing file to FILE.old, or else to FILE.old2 and so on, and returns that path. It is for an
// earlier output that may be somebody's work: a refusal would stop scripts that have always replaced it.
func (f File) KeepCopy() (backup string, err error) {
	info, err := os.Stat(f.Path)
	if err != nil {
		return "", err
	}
	content, err := os.ReadFile(f.Path)
	if err != nil {
		return "", err
	}
	backup = f.Path + ".old"
	for n := 2; ; n++ {
		switch kept, err := os.ReadFile(backup); {
		case errors.Is(err, fs.ErrNotExist):
			to := File{Path: backup, Kind: f.Kind}
			to.Kind.Perm = info.Mode().Perm()
			return backup, to.SaveBytes(content)
		case err != nil, bytes.Equal(kept, content):
			return backup, err
		}
		backup = fmt.Sprint(f.Path, ".old", n)
	}
}
