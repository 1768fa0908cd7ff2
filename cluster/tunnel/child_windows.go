package tunnel

import (
	"fmt"
	"os/exec"
	"unsafe"

	"golang.org/x/sys/windows"
)

// runChild runs cmd, and makes sure that it dies with this process, even if this process is killed: a leftover tunnel would
// expose the next node on the same port. cmd runs in a Windows job object, which kills it when the job's last handle closes.
func runChild(cmd *exec.Cmd) error {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return err
	}
	defer windows.CloseHandle(job)
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err = windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
		uintptr(unsafe.Pointer(&limits)), uint32(unsafe.Sizeof(limits)))
	if err != nil {
		return err
	}
	if err := cmd.Start(); err != nil {
		return err
	}
	cmd.Process.WithHandle(func(process uintptr) { // cannot fail: on Windows, every process has a handle
		err = windows.AssignProcessToJobObject(job, windows.Handle(process))
	})
	if err != nil {
		cmd.Process.Kill()
		return fmt.Errorf("it cannot be tied to this node: %w (%v)", err, cmd.Wait())
	}
	return cmd.Wait()
}
