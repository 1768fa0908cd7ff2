package tunnel

import (
	"fmt"
	"os/exec"
	"unsafe"

	"golang.org/x/sys/windows"
)

// startChild starts cmd, and makes sure that it dies with this process, even if this process is killed: a leftover tunnel would
// expose the next node on the same port. cmd runs in a Windows job object, which kills it when the job's last handle closes.
// The caller must call wait instead of cmd.Wait.
func startChild(cmd *exec.Cmd) (wait func() error, err error) {
	job, err := windows.CreateJobObject(nil, nil)
	if err != nil {
		return nil, err
	}
	if err := startInJob(cmd, job); err != nil {
		windows.CloseHandle(job)
		return nil, err
	}
	return func() error {
		defer windows.CloseHandle(job)
		return cmd.Wait()
	}, nil
}

func startInJob(cmd *exec.Cmd, job windows.Handle) error {
	var limits windows.JOBOBJECT_EXTENDED_LIMIT_INFORMATION
	limits.BasicLimitInformation.LimitFlags = windows.JOB_OBJECT_LIMIT_KILL_ON_JOB_CLOSE
	_, err := windows.SetInformationJobObject(job, windows.JobObjectExtendedLimitInformation,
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
		cmd.Wait()
		return fmt.Errorf("it cannot be tied to this node: %w", err)
	}
	return nil
}
