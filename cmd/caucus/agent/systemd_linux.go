package agent

import (
	"fmt"
	"os"
	"syscall"
)

// isStderrJournal reports whether standard error leads to systemd's journal. The variable alone may be inherited.
func isStderrJournal() bool {
	var stderr syscall.Stat_t
	err := syscall.Fstat(syscall.Stderr, &stderr)
	return err == nil && os.Getenv("JOURNAL_STREAM") == fmt.Sprintf("%d:%d", stderr.Dev, stderr.Ino)
}
