package simulation

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"syscall"

	"caucus/cluster/state"
)

// A disk writes real files into a temporary folder, without fsync. Tests can make it fail.
type disk struct {
	mu         sync.Mutex
	isFull     bool
	untilCrash int // writes left until the planned crash; 0 if none is planned
}

// FillDisk makes each write of a state file fail, or work again.
func (h *Host) FillDisk(isFull bool) {
	h.disk.mu.Lock()
	defer h.disk.mu.Unlock()
	h.disk.isFull = isFull
}

// CrashAtWrite kills the process that makes the nth state file write from now, just after the write. 0 cancels the crash.
func (h *Host) CrashAtWrite(n int) {
	h.disk.mu.Lock()
	defer h.disk.mu.Unlock()
	h.disk.untilCrash = n
}

// write writes a state file for p, and simulates a full disk or a crash if a test asked for one. It is a state.Disk.
func (p *Process) write(path string, data []byte) error {
	d := &p.host.disk
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.isFull || p.files != nil {
		return state.CannotWrite(path, syscall.ENOSPC)
	}
	const temporary = ".1.tmp"
	err := os.WriteFile(path+temporary, data, 0o600)
	if err == nil {
		err = state.Rename(path+temporary, path)
	}
	if d.untilCrash > 0 {
		if d.untilCrash--; d.untilCrash == 0 {
			p.kill()
		}
	}
	return state.CannotWrite(path, err)
}

// A snapshot has the content of each file, by its path.
type snapshot map[string][]byte

func (h *Host) snapshot() snapshot {
	files := snapshot{}
	_ = filepath.WalkDir(h.Home, func(path string, _ fs.DirEntry, _ error) error {
		if content, err := os.ReadFile(path); err == nil { // skip folders, and files that were just deleted
			files[path] = content
		}
		return nil
	})
	return files
}

func (h *Host) restore(files snapshot) {
	now := h.snapshot()
	for path := range now {
		if _, was := files[path]; !was {
			h.check(os.Remove(path))
		}
	}
	for path, content := range files {
		if old, is := now[path]; !is || string(old) != string(content) {
			h.check(os.MkdirAll(filepath.Dir(path), 0o700))
			h.check(os.WriteFile(path, content, 0o600))
		}
	}
}

func (h *Host) check(err error) {
	if err != nil {
		h.world.t.Error(err)
	}
}
