// Package output writes every file that a user names, such as the value of --save.
//
// [File.Save] replaces only an earlier output of the same [Kind], atomically if it can. It never replaces an input of
// the command or of a node. tests/writes_test.go fails if other code writes a file by itself.
package output

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"runtime"
	"syscall"

	"caucus/cluster/state"
)

// A File is an output that a user has named.
type File struct {
	Path      string
	Kind      Kind
	Protected []Protected
}

// Protected is a file that no output may replace, by any of its names.
type Protected struct {
	Path string
	Role string // for the error message, such as "a table of your node ana"
}

// A refusal is the error for a file that must not be replaced. It matches fs.ErrExist.
type refusal struct{ path, reason string }

func (r refusal) Error() string {
	return fmt.Sprintf("%s already exists, and is %s: choose another name", r.path, r.reason)
}

func (refusal) Unwrap() error { return fs.ErrExist }

// Check returns an error that matches fs.ErrExist if Save would refuse to replace the file. Call it to fail before slow work.
func (f File) Check() error {
	info, err := os.Stat(f.Path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return state.CannotWrite(f.Path, err)
	case isStream(info):
		return nil
	case !info.Mode().IsRegular():
		return refusal{f.Path, "not a regular file"}
	}
	for _, p := range f.Protected {
		if other, err := os.Stat(p.Path); err == nil && os.SameFile(info, other) {
			return refusal{f.Path, p.Role}
		}
	}
	if info.Mode()&0o200 == 0 {
		return refusal{f.Path, "read-only"}
	}
	if info.Size() == 0 { // as made by mktemp, or by a shell's redirection
		return nil
	}
	return f.checkKind()
}

func (f File) checkKind() error {
	old, err := os.Open(f.Path)
	if err != nil {
		return state.CannotWrite(f.Path, err)
	}
	defer old.Close()
	if !f.Kind.matches(old) {
		return refusal{f.Path, "not " + f.Kind.name}
	}
	return nil
}

// Save checks the file, and atomically replaces it with what write writes. After an error, the earlier file is unchanged.
//
// A symbolic link is followed, and a replaced file keeps its permissions. Standard output, pipes and devices are written
// directly. A file that cannot be renamed over, such as a bind mount, is overwritten; write may then be called twice.
func (f File) Save(write func(io.Writer) error) error {
	if err := f.Check(); err != nil {
		return err
	}
	if f.IsStdout() {
		return write(os.Stdout)
	}
	old, err := os.Stat(f.Path)
	if err != nil {
		return state.WriteAtomic(followLinks(f.Path), f.Kind.Perm, func(temp *os.File) error { return write(temp) })
	}
	if isStream(old) {
		stream, err := f.Append(0)
		if err != nil {
			return err
		}
		return cmp.Or(write(stream), Close(stream))
	}
	err = state.WriteAtomic(followLinks(f.Path), old.Mode().Perm(), func(temp *os.File) error {
		_ = temp.Chmod(old.Mode().Perm()) // undoes the umask; fails on file systems without permissions
		return write(temp)
	})
	isMountPoint := errors.Is(err, syscall.EBUSY) || errors.Is(err, syscall.EXDEV)
	isDirReadOnly := errors.Is(err, fs.ErrPermission) || errors.Is(err, syscall.EROFS)
	if !isMountPoint && !isDirReadOnly {
		return err
	}
	var content bytes.Buffer
	if err := write(&content); err != nil {
		return err
	}
	return state.CannotWrite(f.Path, overwrite(f.Path, old.Size(), content.Bytes()))
}

// overwrite replaces a file's content in place. It grows the file first, so that a full disk leaves it unchanged.
func overwrite(path string, oldSize int64, content []byte) error {
	file, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		return err
	}
	defer file.Close()
	size := int64(len(content))
	common := min(oldSize, size)
	if _, err := file.WriteAt(content[common:], common); err != nil {
		return cmp.Or(err, file.Truncate(oldSize))
	}
	if _, err := file.WriteAt(content[:common], 0); err != nil {
		return err
	}
	return cmp.Or(file.Truncate(size), file.Sync())
}

// MoveContent saves the file's content in another, and then empties it. Unlike renaming, that keeps links and mounts.
func (f File) MoveContent(to File) error {
	info, err := os.Stat(f.Path)
	if err != nil {
		return err
	}
	to.Kind.Perm = info.Mode().Perm()
	err = to.Save(func(w io.Writer) error {
		from, err := os.Open(f.Path)
		if err != nil {
			return err
		}
		defer from.Close()
		_, err = io.Copy(w, from)
		return err
	})
	if err != nil {
		return err
	}
	return f.SaveBytes(nil)
}

// SaveBytes is Save for content that is in memory.
func (f File) SaveBytes(content []byte) error {
	return f.Save(func(w io.Writer) error {
		_, err := w.Write(content)
		return err
	})
}

// Append checks the file, and opens it for writing after its first offset bytes. It is not atomic: use it only for output
// whose finished part must survive an interruption. Close the result with [Close].
func (f File) Append(offset int64) (*os.File, error) {
	if err := f.Check(); err != nil {
		return nil, err
	}
	if info, err := os.Stat(f.Path); err == nil && !isStream(info) {
		if err := os.Truncate(f.Path, offset); err != nil {
			return nil, state.CannotWrite(f.Path, err)
		}
	}
	file, err := os.OpenFile(f.Path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, f.Kind.Perm)
	return file, state.CannotWrite(f.Path, err)
}

// Close flushes a file that Append has opened, and its directory, to disk. Then it closes the file.
func Close(file *os.File) error {
	info, err := file.Stat()
	if err == nil && !isStream(info) {
		err = file.Sync()
		state.SyncParent(followLinks(file.Name()))
	}
	return state.CannotWrite(file.Name(), cmp.Or(err, file.Close()))
}

// IsStdout reports whether the file is standard output, such as /dev/stdout. A command must then print nothing else there.
func (f File) IsStdout() bool {
	if runtime.GOOS == "windows" { // it has no such path, and os.SameFile cannot tell its devices apart
		return false
	}
	info, err := os.Stat(f.Path)
	stdout, stdoutErr := os.Stdout.Stat()
	return err == nil && stdoutErr == nil && os.SameFile(info, stdout)
}

func isStream(info fs.FileInfo) bool {
	return info.Mode()&(fs.ModeCharDevice|fs.ModeNamedPipe|fs.ModeSocket) != 0
}

// followLinks returns the file that a symbolic link leads to. Unlike with filepath.EvalSymlinks, it need not exist yet.
func followLinks(path string) string {
	const maxLinks = 255
	for range maxLinks {
		target, err := os.Readlink(path)
		if err != nil {
			break
		}
		if !filepath.IsAbs(target) {
			dir, _ := filepath.Split(path)
			target = dir + target // filepath.Join would resolve ".." wrongly if dir is itself a link
		}
		path = target
	}
	return path
}
