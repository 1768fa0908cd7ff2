//go:build unix

package state

import (
	"fmt"
	"io/fs"
	"os"
	"syscall"
)

// checkOwner returns an error if root runs this process, and its files in dir would not belong to the owner of dir.
func checkOwner(dir string) error {
	info, err := os.Stat(dir)
	if err != nil || os.Geteuid() != 0 || ownerOf(info) == 0 || inheritsOwner(dir, ownerOf(info)) {
		return nil
	}
	const text = "%s belongs to user %d, who could not read the files that root would write there. " +
		"Run Caucus as that user, start its service, or set CAUCUS_STATE_DIR to another directory"
	return fmt.Errorf(text, dir, ownerOf(info))
}

// inheritsOwner reports whether a new file in dir belongs to owner, as on a mount that has one owner for all files.
func inheritsOwner(dir string, owner uint32) bool {
	probe, err := os.CreateTemp(dir, "caucus.*.tmp")
	if err != nil {
		return false
	}
	defer os.Remove(probe.Name())
	defer probe.Close()
	info, err := probe.Stat()
	return err == nil && ownerOf(info) == owner
}

func ownerOf(info fs.FileInfo) uint32 { return info.Sys().(*syscall.Stat_t).Uid }
