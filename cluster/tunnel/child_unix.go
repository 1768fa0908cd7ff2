//go:build unix

package tunnel

import (
	"os/exec"
	"strconv"
)

// endWithUs makes sure that a started program ends with this one, even if this one is killed.
// Call release when the program has ended.
//
// A shell waits for the end of a pipe that only this program holds. macOS has no signal for a parent's death.
func endWithUs(pid int) (release func(), err error) {
	watcher := exec.Command("/bin/sh", "-c", `read -r line; kill -9 "$0"`, strconv.Itoa(pid))
	if _, err := watcher.StdinPipe(); err != nil {
		return nil, err
	}
	if err := watcher.Start(); err != nil {
		return nil, err
	}
	return func() {
		watcher.Process.Kill()
		watcher.Wait()
	}, nil
}
