package program

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"

	"caucus"
)

// commits has the commit of each earlier release.
var commits = map[string]string{
	"0.1.0": "012c680", "0.2.0": "b1f4d12", "0.3.0": "a0f57b5", "0.4.0": "41b3dda",
	"0.5.0": "e0d821b", "0.6.0": "09c9ffa3", "0.7.0": "b250d98f", "0.8.0": "c566573b",
}

// Releases returns the versions of the earlier releases, the oldest first.
func Releases() []string {
	return slices.SortedFunc(maps.Keys(commits), caucus.CompareVersions)
}

// BuildRelease builds an earlier release from the Git history, and saves it as file.
func BuildRelease(version, file string) error {
	source, err := os.MkdirTemp("", "caucus-release")
	if err != nil {
		return err
	}
	defer os.RemoveAll(source)
	const unpack = `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"`
	if out, err := exec.Command("sh", "-ec", unpack, "sh", commits[version], source).CombinedOutput(); err != nil {
		return fmt.Errorf("release %s needs the whole history (git fetch --unshallow): %w: %s", version, err, bytes.TrimSpace(out))
	}
	if err := Build(source, file); err != nil {
		return fmt.Errorf("release %s: %w", version, err)
	}
	return nil
}
