//go:build unix

package tunnel

import (
	"os/exec"
	"strconv"
)

// startChild starts cmd, and makes sure that it dies with this process, even after SIGKILL: a leftover tunnel would expose
// the next node on the same port. macOS has no parent-death signal, so a helper shell kills cmd when its pipe from this
// process closes. The caller must call wait instead of cmd.Wait.
func startChild(cmd *exec.Cmd) (wait func() error, err error) {
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	watcher := exec.Command("/bin/sh", "-c", `read -r line; kill -9 "$0"`, strconv.Itoa(cmd.Process.Pid))
	if _, err := watcher.StdinPipe(); err != nil || watcher.Start() != nil { // a container may have no shell
		return cmd.Wait, nil
	}
	return func() error {
		defer watcher.Wait()
		defer watcher.Process.Kill()
		return cmd.Wait()
	}, nil
}
