package program

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
)

// Previous is the last release. The tests upgrade from it, and the benchmarks compare with it.
const (
	Previous       = "0.11.0"
	previousCommit = "118651a3"
)

// unoptimised compiles a release's own packages sooner. Its libraries come from Go's cache, optimised.
const unoptimised = "-gcflags=caucus/...=-N -l -dwarf=false"

// CachedRelease returns the path of the previous release's binary. That is built from the Git history once, and kept
// in CAUCUS_CI_CACHE, or else in the user's cache directory.
func CachedRelease() (string, error) {
	folder, err := releaseCache()
	if err != nil {
		return "", fmt.Errorf("no cache for release %s: %w. Set CAUCUS_CI_CACHE to a folder", Previous, err)
	}
	cached := filepath.Join(folder, "caucus-"+previousCommit)
	if _, err := os.Stat(cached); err == nil {
		return cached, nil
	}
	unfinished := fmt.Sprintf("%s.%d.tmp", cached, os.Getpid()) // another test must never run half a binary
	defer os.Remove(unfinished)
	if err := BuildRelease(unfinished, unoptimised); err != nil {
		return "", err
	}
	return cached, os.Rename(unfinished, cached)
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

// BuildRelease builds the previous release with the current Go version, as a fair benchmark needs, and saves it as file.
func BuildRelease(file string, moreFlags ...string) error {
	source, err := os.MkdirTemp("", "caucus-release")
	if err != nil {
		return err
	}
	defer os.RemoveAll(source)
	const unpack = `git -C "$(git rev-parse --show-toplevel)" archive "$1" | tar -x -C "$2"`
	if out, err := exec.Command("sh", "-ec", unpack, "sh", previousCommit, source).CombinedOutput(); err != nil {
		return fmt.Errorf("release %s needs the whole history (git fetch --unshallow): %w: %s", Previous, err, bytes.TrimSpace(out))
	}
	if err := Build(source, file, moreFlags...); err != nil {
		return fmt.Errorf("release %s: %w", Previous, err)
	}
	return nil
}
