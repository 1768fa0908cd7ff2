//go:build full || bench

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// mountDisk gives a machine a small disk, with options of tmpfs.
func (m *machine) mountDisk(options string) {
	home := m.home
	sh(m.t, "mount -t tmpfs -o OPTIONS disk HOME", "OPTIONS", options, "HOME", home)
	m.t.Cleanup(func() { sh(m.t, "umount -l HOME", "HOME", home) })
}

// The disk has room for one more file or block each time, so each write of a start fails in turn.
func TestStartOnAFullDisk(t *testing.T) {
	t.Parallel()
	disks := []string{"ro"}
	for room := 1; room <= 12; room++ {
		disks = append(disks, fmt.Sprint("nr_inodes=", room), fmt.Sprint("nr_blocks=", room))
	}
	m := newMachine(t)
	for _, disk := range disks {
		m.home = t.TempDir()
		m.mountDisk(disk)
		n := m.start(program, "--nearby=false")
		waitFor(t, "the node runs or ends", func() bool { return n.output.find("(You are in|Error: .*\n|panic)") != "" })
		if n.output.find("(You are in)") != "" {
			n.ready()
			answer(t, "single 1/1", n)
		} else if !strings.Contains(n.output.String(), "Check the free disk space") {
			t.Errorf("%s: %s", disk, n.output)
		}
		n.stop(syscall.SIGKILL)
	}
}

func TestLentModelIsStoredOnceDiskHasSpace(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.mountDisk("size=256k")
	ana := m.serve()
	m.fillDisk()
	ben := newMachine(t).serve("--model", "tree", "--lend", "--join", ana.invite)
	waitFor(t, "the copy cannot be written", func() bool { return ana.output.find("(cannot write .*/lent/)") != "" })
	m.freeDisk()
	waitFor(t, "the copy is on the disk", func() bool {
		files, _ := os.ReadDir(filepath.Join(m.home, "nodes/node/lent"))
		return len(files) == 1 && !strings.HasSuffix(files[0].Name(), ".tmp")
	})
	ben.stop(syscall.SIGINT)
	ana.restart()
	answer(t, "ok 2/2", ana)
}

// With any room on the disk, a file of answers is whole, or --resume makes it so.
func TestSavedPredictionsResumeAfterFullDisk(t *testing.T) {
	t.Parallel()
	m := newMachine(t)
	m.serve("--data", parcels(t, 90))
	table, disk := parcels(t, 600), &machine{t: t, home: t.TempDir()}
	disk.mountDisk("size=4k")
	for _, name := range []string{"out.csv", "out.xlsx"} {
		save := filepath.Join(disk.home, name)
		for blocks := 1; ; blocks++ {
			sh(t, "mount -o remount,nr_blocks=ROOM HOME", "ROOM", fmt.Sprint(blocks), "HOME", disk.home)
			out, err := m.command(program, "consensus", table, "--save", save, "--resume").CombinedOutput()
			if err == nil {
				break
			}
			_, err = os.Stat(save)
			if blocks > 50 || !strings.Contains(string(out), "no space left") || name == "out.xlsx" && err == nil ||
				name == "out.csv" && strings.Contains(string(out), "600 rows") {
				t.Fatalf("%s with %d blocks: %s", name, blocks, out)
			}
		}
		if files, _ := os.ReadDir(disk.home); len(files) != 1 {
			t.Errorf("these files are left: %v", files)
		}
		os.Remove(save)
	}
}
