package program

import (
	"bytes"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"

	"caucus"
)

// commits has the commit of each earlier release.
var commits = map[string]string{
	"0.1.0": "012c680", "0.2.0": "b1f4d12", "0.3.0": "a0f57b5", "0.4.0": "41b3dda",
	"0.5.0": "e0d821b", "0.6.0": "09c9ffa3", "0.7.0": "b250d98f", "0.8.0": "c566573b",
	"0.9.0": "0befbd5b", "0.10.0": "5b38d974",
}

// Releases returns the versions of the earlier releases, the oldest first.
func Releases() []string {
	return slices.SortedFunc(maps.Keys(commits), caucus.CompareVersions)
}

// unoptimised compiles a release's own packages sooner. Its libraries come from Go's cache, optimised.
const unoptimised = "-gcflags=caucus/...=-N -l -dwarf=false"

// LinkRelease makes file a symbolic link to the binary of an earlier release. That is built from the Git history once
// for each commit, and kept in CAUCUS_CI_CACHE, or else in the user's cache directory.
func LinkRelease(version, file string) error {
	folder, err := releaseCache()
	if err != nil {
		return fmt.Errorf("no cache for earlier releases: %w. Set CAUCUS_CI_CACHE to a folder", err)
	}
	cached := filepath.Join(folder, "caucus-"+commits[version])
	if _, err := os.Stat(cached); err != nil {
		unfinished := fmt.Sprintf("%s.%d.tmp", cached, os.Getpid()) // another test must never run half a binary
		defer os.Remove(unfinished)
		if err := BuildRelease(version, unfinished, unoptimised); err != nil {
			return err
		}
		if err := os.Rename(unfinished, cached); err != nil {
			return err
		}
	}
	return os.Symlink(cached, file)
}

func releaseCache() (string, error) {
	root := os.Getenv("CAUCUS_CI_CACHE")
	if root == "" {
		user, err := os.UserCacheDir()
		if err != nil {
			return "", err
		}
		root = filepath.Join(user, "caucus-ci")
	}
	folder, err := filepath.Abs(filepath.Join(root, "releases", runtime.GOOS+"-"+runtime.GOARCH))
	if err != nil {
		return "", err
	}
	return folder, os.MkdirAll(folder, 0o755)
}

// BuildRelease builds an earlier release with the current Go version, as a fair benchmark needs, and saves it as file.
func BuildRelease(version, file string, moreFlags ...string) error {
	source, err := os.MkdirTemp("", "caucus-release")
	if err != nil {
		return err
	}
	defer os.RemoveAll(source)
	const unpack = `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"`
	if out, err := exec.Command("sh", "-ec", unpack, "sh", commits[version], source).CombinedOutput(); err != nil {
		return fmt.Errorf("release %s needs the whole history (git fetch --unshallow): %w: %s", version, err, bytes.TrimSpace(out))
	}
	if err := Build(source, file, moreFlags...); err != nil {
		return fmt.Errorf("release %s: %w", version, err)
	}
	return nil
}
