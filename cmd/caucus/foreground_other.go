//go:build !unix

package main

import (
	"os"

	"github.com/mattn/go-isatty"
	"golang.org/x/term"
)

// inForeground reports whether f is a terminal: here, it has no background. That of Git Bash may be a pipe.
func inForeground(f *os.File) bool {
	return term.IsTerminal(int(f.Fd())) || isatty.IsCygwinTerminal(f.Fd())
}
