package terminal

import (
	"os"
	"os/exec"
	"strings"

	"caucus/node/api/shell"
)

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
	return shell.Call(os.Args[0])
}
