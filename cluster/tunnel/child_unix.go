//go:build unix

package tunnel

import (
	"os/exec"
	"strconv"
)

// runChild runs a program that ends with this one, even if this one is killed: a tunnel that is left behind would
// make the next node public. macOS has no signal for that, so a shell waits for the end of a pipe that we hold.
func runChild(cmd *exec.Cmd) error {
	if err := cmd.Start(); err != nil {
		return err
	}
	watcher := exec.Command("/bin/sh", "-c", `read -r line; kill -9 "$0"`, strconv.Itoa(cmd.Process.Pid))
	if _, err := watcher.StdinPipe(); err == nil && watcher.Start() == nil { // a container may have no shell
		defer watcher.Wait()
		defer watcher.Process.Kill()
	}
	return cmd.Wait()
}
