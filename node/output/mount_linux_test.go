package output_test

import (
	"errors"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"caucus/internal/must"
	"caucus/node/output"
)

func TestABindMountedFileIsWrittenInPlace(t *testing.T) {
	const isInside = "OUTPUT_TEST_HAS_MOUNT_NAMESPACE"
	if os.Getenv(isInside) == "" {
		if err := exec.Command("unshare", "-rm", "true").Run(); err != nil {
			t.Skip("no mount namespaces:", err)
		}
		t.Setenv(isInside, "1")
		if out, err := exec.Command("unshare", "-rm", os.Args[0], "-test.run="+t.Name()).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return
	}
	for name, flags := range map[string]uintptr{"writable directory": 0, "read-only directory": syscall.MS_RDONLY} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for dir, size := range map[string]string{"host": "size=64k", "container": "size=4m"} {
				must.NoError(t, os.Mkdir(dir, 0o700), syscall.Mount("tmpfs", dir, "tmpfs", 0, size))
				defer syscall.Unmount(dir, syscall.MNT_DETACH)
				must.WriteFile(t, dir+"/out", "")
			}
			must.NoError(t, syscall.Mount("host/out", "container/out", "", syscall.MS_BIND, ""))
			must.NoError(t, syscall.Mount("", "container", "", syscall.MS_REMOUNT|syscall.MS_BIND|flags, ""))
			out := output.File{Path: "container/out", Kind: output.Scores}
			for _, content := range []string{scores + "first", scores + "a longer one", scores + "short"} {
				must.NoError(t, out.SaveBytes([]byte(content)))
				wantContent(t, "host/out", content)
			}
			if err := out.SaveBytes([]byte(strings.Repeat("x", 1<<20))); !errors.Is(err, syscall.ENOSPC) {
				t.Errorf("on a full disk: %v", err)
			}
			wantContent(t, "host/out", scores+"short")
		})
	}
}
