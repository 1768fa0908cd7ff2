package terminal

import (
	"os"
	"os/exec"
	"strings"

	"caucus/node/api/shell"
)

// GoRun is the command that runs the program from its source.
const GoRun = "go run ./cmd/caucus"

// Program returns the command by which the user can run this program again: "caucus", GoRun or a path.
func Program() string {
	switch _, err := exec.LookPath("caucus"); {
	case err == nil:
		return "caucus"
	case strings.Contains(os.Args[0], "go-build"):
		return GoRun
	}
	return shell.Call(os.Args[0])
}
