package state

import (
	"cmp"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// Save writes a file that a user has asked for, with the usual permissions. The file gets its name only when write
// has succeeded, so an old one survives a full disk. No other file in the folder is touched.
func Save(path string, write func(io.Writer) error) error {
	temp := filepath.Join(filepath.Dir(path), "caucus-"+rand.Text()+".tmp")
	file, err := os.OpenFile(temp, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o666)
	if err != nil {
		return CannotWrite(path, err)
	}
	defer os.Remove(temp) // clean up after a failure
	if err := write(file); err != nil {
		file.Close()
		if _, isDisk := errors.AsType[*fs.PathError](err); isDisk {
			return CannotWrite(path, err)
		}
		return err
	}
	if err := cmp.Or(file.Sync(), file.Close()); err != nil {
		return CannotWrite(path, err)
	}
	return CannotWrite(path, Rename(temp, path))
}

// Exists reports whether there is a file or folder at path.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
