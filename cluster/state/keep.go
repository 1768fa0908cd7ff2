package state

import (
	"maps"
	"os"
	"time"
)

// Write replaces a file in the folder, as Replace does. After an error, the file stays as it was.
func (f *Folder) Write(file string, data []byte) error { return f.disk(f.Path(file), data) }

// Keep is Write for what counts whether or not it is on the disk. After an error, the folder tries again
// from time to time, and when it is closed.
func (f *Folder) Keep(file string, data []byte) error {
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

// Remove deletes a file, also one that Keep has yet to write.
func (f *Folder) Remove(file string) error {
	f.writing.Lock()
	defer f.writing.Unlock()
	delete(f.unwritten, file)
	return os.Remove(f.Path(file))
}

// Close lets another node use the folder.
func (f *Folder) Close() error {
	f.writing.Lock()
	defer f.writing.Unlock()
	f.retry()
	clear(f.unwritten)
	return f.lock.Close()
}

// retryAfter waits longer each time: a lent model is large, and a disk may stay full.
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
