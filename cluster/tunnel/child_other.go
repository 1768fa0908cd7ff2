//go:build !unix

package tunnel

import "os/exec"

func runChild(cmd *exec.Cmd) error { return cmd.Run() }
