package terminal

import (
	"os"
	"os/exec"
	"runtime"
	"strings"
)

// Quote puts a word in quotes if the shell needs them. The word may come from anybody's table.
func Quote(word string) string {
	switch {
	case !strings.ContainsAny(word, " ()&;<>|$*?!'\"\\#`%^~{}[]\n\t"):
		return word
	case runtime.GOOS == "windows" || !strings.ContainsAny(word, "$!\"\\`"):
		return `"` + strings.ReplaceAll(word, `"`, "") + `"`
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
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
	return Quote(os.Args[0])
}
