package state

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
)

// ErrUnreadable matches the error for a file that exists, but cannot be read. Unlike a damaged file, it may be intact,
// so nothing must take its place.
var ErrUnreadable = errors.New("cannot read")

// ReadFile is os.ReadFile for a state file. Its error matches either fs.ErrNotExist or ErrUnreadable.
func ReadFile(path string) (content []byte, err error) {
	err = retryOnWindows(func() error {
		content, err = os.ReadFile(path)
		return err
	})
	return content, cannotRead(path, err)
}

// ReadDir is os.ReadDir for a folder with state. A missing one is empty, and any error matches ErrUnreadable.
func ReadDir(path string) ([]fs.DirEntry, error) {
	entries, err := os.ReadDir(path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	return entries, cannotRead(path, err)
}

func cannotRead(path string, err error) error {
	if err == nil || errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err
	}
	return fmt.Errorf("%w %s: %w. Check its owner and permissions", ErrUnreadable, path, err)
}

// CheckReadable reads every file in the folder. Opening a folder does that, so a package that takes any error for a
// missing or damaged file loses nothing.
func (f *Folder) CheckReadable() error {
	return fs.WalkDir(os.DirFS(f.path), ".", func(file string, _ fs.DirEntry, err error) error {
		if err == nil && file != lockFile { // Windows lets nobody read a locked file
			err = retryOnWindows(func() error { return readStart(f.Path(file)) })
		}
		if errors.Is(err, fs.ErrNotExist) { // a temporary file
			return nil
		}
		return cannotRead(f.Path(file), err)
	})
}

// readStart reads the start of a regular file, since an upload can be large. It skips anything else.
func readStart(path string) error {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return err
	}
	file, err := os.Open(path)
	if err != nil {
		return err
	}
	defer file.Close()
	_, err = io.Copy(io.Discard, io.LimitReader(file, 1<<20))
	return err
}

// MakeDir creates the private folder path below the state directory home, unless it exists. It refuses root in another
// user's directory, where that user could not read the new files. Others may write wherever the system lets them, since
// a Kubernetes volume belongs to root.
func MakeDir(home, path string) error {
	nearest := path
	for !Exists(nearest) && len(nearest) > len(home) {
		nearest = filepath.Dir(nearest)
	}
	if err := checkOwner(nearest); err != nil {
		return err
	}
	return CannotWrite(path, os.MkdirAll(path, 0o700))
}
