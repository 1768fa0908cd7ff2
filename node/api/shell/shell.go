// Package shell quotes arguments so that users can paste them into a terminal.
package shell

import (
	"encoding/csv"
	"fmt"
	"os"
	"runtime"
	"strings"
)

// expanded has the characters that some shell acts on, even between double quotes.
const expanded = "$!\"\\`"

// A shell is a kind of command interpreter, with its own quoting rules.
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

// Quote quotes an argument if the user's shell needs that. It may be untrusted, such as a column name from a teammate.
func Quote(word string) string { return findShell().quote(word) }

func (s shell) quote(word string) string {
	special := " ()&;<>|$*?!'\"#`%^~{}[]\n\t‘’‚‛"
	if s == unixShell || s == gitBash {
		special += `\`
	}
	if s == powerShell {
		special += "@" // @name would expand a variable
	}
	switch {
	case !strings.ContainsAny(word, special):
		return word
	case s == cmdExe || !strings.ContainsAny(word, expanded):
		return `"` + strings.ReplaceAll(word, `"`, "") + `"`
	case s == powerShell: // PowerShell runs $(...) between double quotes
		return "'" + powerShellQuotes.Replace(word) + "'"
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

var powerShellQuotes = strings.NewReplacer("'", "''", "‘", "‘‘", "’", "’’", "‚", "‚‚", "‛", "‛‛")

// Columns joins column names as the value of --drop or --ignore. A comma or line break in a name becomes _, which needs no
// quoting in any shell, and still matches: column names are compared without punctuation.
func Columns(names []string) string {
	safe := make([]string, len(names))
	for i, name := range names {
		safe[i] = separators.Replace(name)
	}
	return strings.Join(safe, ",")
}

var separators = strings.NewReplacer(",", "_", "\n", "_")

// CSV returns the value of a flag that takes a list, which is one line of CSV.
func CSV(items []string) string {
	var line strings.Builder
	_ = csv.NewWriter(&line).WriteAll([][]string{items}) // a Builder cannot fail
	return strings.TrimSuffix(line.String(), "\n")
}

// Call quotes a program's path so that the shell runs it as a command.
func Call(path string) string { return findShell().call(path) }

func (s shell) call(path string) string {
	if s == powerShell && s.quote(path) != path { // without &, PowerShell treats a quoted path as a string
		return "& " + s.quote(path)
	}
	return s.quote(path)
}

// Flag formats a flag, with a leading space, for a command that someone will paste into an unknown shell: --label "Survived".
// It returns "" if value is empty, or has characters that a shell might expand.
func Flag(name, value string) string {
	if value == "" || strings.ContainsAny(value, expanded) {
		return ""
	}
	return fmt.Sprintf(" --%s %q", name, value)
}
