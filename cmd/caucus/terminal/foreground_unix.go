//go:build unix

package terminal

import (
	"os"

	"golang.org/x/sys/unix"
)

// InForeground reports whether f is a terminal, and what a person types there goes to this program.
func InForeground(f *os.File) bool {
	front, err := unix.IoctlGetInt(int(f.Fd()), unix.TIOCGPGRP)
	own, _ := unix.Getpgid(0) // fails only for other processes
	return err == nil && front == own
}
