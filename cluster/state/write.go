package state

import (
	"maps"
	"os"
	"time"
)

// Write replaces a file in the folder, as Replace does. After an error, the file stays as it was.
func (f *Folder) Write(file string, data []byte) error { return f.disk(f.Path(file), data) }

// WriteOrRetry is like Write, but after an error it retries in the background and on Close. Use it for state that takes
// effect whether or not it was saved.
func (f *Folder) WriteOrRetry(file string, data []byte) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	delete(f.unwritten, file)
	err := f.disk(f.Path(file), data)
	if err != nil {
		if len(f.unwritten) == 0 {
			f.retryAfter(time.Second)
		}
		f.unwritten[file] = data
	}
	return err
}

// IsPending reports whether WriteOrRetry has yet to write a file.
func (f *Folder) IsPending(file string) bool {
	f.writing.Lock()
	defer f.writing.Unlock()
	_, isPending := f.unwritten[file]
	return isPending
}

// Remove deletes a file, and cancels any pending retry to write it.
func (f *Folder) Remove(file string) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	delete(f.unwritten, file)
	return os.Remove(f.Path(file))
}

// Move renames a file in the folder, replacing the file to. Neither may be one of WriteOrRetry.
func (f *Folder) Move(from, to string) error {
	if err := Rename(f.Path(from), f.Path(to)); err != nil {
		return CannotWrite(f.Path(to), err)
	}
	SyncParent(f.Path(to))
	return nil
}

// Close retries failed writes once more, and unlocks the folder.
func (f *Folder) Close() error {
	defer f.unmarkStopping()
	f.writing.Lock()
	defer f.writing.Unlock()
	f.retry()
	clear(f.unwritten)
	return f.lock.Close()
}

// retryAfter retries failed writes. It backs off exponentially, since a file may be a large model and the disk may stay
// full.
func (f *Folder) retryAfter(wait time.Duration) {
	time.AfterFunc(wait, func() {
		f.writing.Lock()
		defer f.writing.Unlock()
		f.retry()
		if len(f.unwritten) > 0 {
			f.retryAfter(min(2*wait, 30*time.Second))
		}
	})
}

func (f *Folder) retry() {
	maps.DeleteFunc(f.unwritten, func(file string, data []byte) bool { return f.disk(f.Path(file), data) == nil })
}
