package state

import (
	"context"
	"errors"
	"os"
	"time"
)

const (
	stoppingFile = "stopping" // exists from MarkStopping until Close, or after a crash until the next start
	stopTimeout  = 15 * time.Second
)

// MarkStopping makes the next node of this name wait for the folder, instead of starting as a second one. A script's node
// needs that, since it stops only after the script has ended.
func (f *Folder) MarkStopping() {
	_ = f.Write(stoppingFile, nil) // at worst, nobody waits
}

func (f *Folder) unmarkStopping() { _ = os.Remove(f.Path(stoppingFile)) } // usually it does not exist

// tryLock locks the folder, unless a running node has it. It waits for one that is stopping.
func (f *Folder) tryLock() (isLocked bool, err error) {
	if !Exists(f.Path(stoppingFile)) {
		return f.lock.TryLock()
	}
	ctx, cancel := context.WithTimeout(context.Background(), stopTimeout)
	defer cancel()
	isLocked, err = f.lock.TryLockContext(ctx, 20*time.Millisecond)
	if isLocked {
		f.unmarkStopping()
	}
	if errors.Is(err, context.DeadlineExceeded) {
		return false, nil
	}
	return isLocked, err
}
