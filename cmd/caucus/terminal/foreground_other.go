//go:build !unix

package terminal

import (
	"os"

	"github.com/mattn/go-isatty"
	"golang.org/x/term"
)

// InForeground reports whether f is a terminal; these systems have no background jobs. Git Bash's terminal may be a pipe.
func InForeground(f *os.File) bool {
	return term.IsTerminal(int(f.Fd())) || isatty.IsCygwinTerminal(f.Fd())
}
