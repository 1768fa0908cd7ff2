package terminal

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// A shell is what the person types into.
type shell int

const (
	unixShell shell = iota
	gitBash
	cmdExe
	powerShell
)

func findShell() shell {
	switch {
	case runtime.GOOS != "windows":
		return unixShell
	case os.Getenv("MSYSTEM") != "":
		return gitBash
	case os.Getenv("PROMPT") != "":
		return cmdExe
	}
	return powerShell
}

// Quote puts a word in quotes if the shell needs them. The word may come from anybody's table.
func Quote(word string) string { return findShell().quote(word) }

func (s shell) quote(word string) string {
	special := " ()&;<>|$*?!'\"#`%^~{}[]\n\t"
	if s == unixShell || s == gitBash {
		special += `\`
	}
	switch {
	case !strings.ContainsAny(word, special):
		return word
	case s == cmdExe || !strings.ContainsAny(word, "$!\"\\`"):
		return `"` + strings.ReplaceAll(word, `"`, "") + `"`
	case s == powerShell: // it runs $(...) between double quotes
		return "'" + powerShellQuotes.Replace(word) + "'"
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

var powerShellQuotes = strings.NewReplacer("'", "''", "‘", "‘‘", "’", "’’", "‚", "‚‚", "‛", "‛‛")

// call writes the path of a program as the start of a command.
func (s shell) call(path string) string {
	if s == powerShell && s.quote(path) != path { // else it is only a text
		return "& " + s.quote(path)
	}
	return s.quote(path)
}

// GoRun is the name of the program if it is not built.
const GoRun = "go run ./cmd/caucus"

// Program is how to call this program again: with "go run", there is no "caucus" to call.
func Program() string {
	switch _, err := exec.LookPath("caucus"); {
	case err == nil:
		return "caucus"
	case strings.Contains(os.Args[0], "go-build"):
		return GoRun
	}
	return findShell().call(os.Args[0])
}
