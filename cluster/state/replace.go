package state

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"time"
)

// A Disk writes a whole file in one step. On a real machine it is Replace. Tests have disks that fail.
type Disk func(path string, data []byte) error

// Replace writes a file that only this user can read. After a crash or on a full disk, the old content is
// still there, and readers see all or nothing.
func Replace(path string, data []byte) error {
	return WriteAtomic(path, 0o600, func(temp *os.File) error {
		_, err := temp.Write(data)
		return err
	})
}

// WriteAtomic calls write on a temporary file. On success it syncs that file, renames it to path, and syncs the directory.
// For a file that a user has named, use package output, which checks what would be replaced.
func WriteAtomic(path string, perm fs.FileMode, write func(temp *os.File) error) error {
	dir, _ := filepath.Split(path)
	temp, err := os.OpenFile(fmt.Sprintf("%scaucus.%d.tmp", dir, rand.Uint64()), os.O_WRONLY|os.O_CREATE|os.O_EXCL, perm)
	if err != nil {
		return CannotWrite(path, err)
	}
	defer os.Remove(temp.Name()) // clean up after a failure
	if err := write(temp); err != nil {
		temp.Close()
		if _, isDisk := errors.AsType[*fs.PathError](err); isDisk {
			return CannotWrite(path, err)
		}
		return err
	}
	if err := cmp.Or(temp.Sync(), temp.Close()); err != nil {
		return CannotWrite(path, err)
	}
	if err := Rename(temp.Name(), path); err != nil {
		return CannotWrite(path, err)
	}
	SyncParent(path)
	return nil
}

// SyncParent flushes the directory that contains path, so that a new name survives a power cut. It reports no error: the file
// is in place by now, and Windows and some network file systems cannot sync a directory.
func SyncParent(path string) {
	parent, _ := filepath.Split(path)
	if dir, err := os.Open(parent + "."); err == nil {
		_ = dir.Sync()
		dir.Close()
	}
}

// Rename is os.Rename, and on Windows waits for files that are in use.
func Rename(from, to string) error {
	return retryOnWindows(func() error { return os.Rename(from, to) })
}

// retryOnWindows retries for a second. There, access to a file can fail while another program, such as a virus scanner,
// has it open or replaces it.
func retryOnWindows(access func() error) error {
	err := access()
	for range 20 {
		if runtime.GOOS != "windows" || err == nil || errors.Is(err, fs.ErrNotExist) {
			break
		}
		time.Sleep(50 * time.Millisecond)
		err = access()
	}
	return err
}

// CannotWrite wraps a write error with the path and advice for the user. It returns nil if err is nil.
func CannotWrite(path string, err error) error {
	if err == nil {
		return nil
	}
	if e, ok := errors.AsType[*fs.PathError](err); ok { // drop the path, which may name the temporary file
		err = e.Err
	} else if e, ok := errors.AsType[*os.LinkError](err); ok {
		err = e.Err
	}
	return fmt.Errorf("cannot write %s: %w. Check the free disk space and the permissions", path, err)
}

// halfWritten matches the temporary files of Replace.
var halfWritten = regexp.MustCompile(`\.\d+\.tmp$`)

// removeHalfWritten deletes temporary files left by a killed node, since they may contain labelled rows.
func removeHalfWritten(folder string) {
	files, _ := os.ReadDir(folder) // ignore the error: the next start tries again
	for _, file := range files {
		if halfWritten.MatchString(file.Name()) {
			os.Remove(filepath.Join(folder, file.Name()))
		}
	}
}

// Exists reports whether there is a file or folder at path.
func Exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
