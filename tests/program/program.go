// Package program builds caucus for the tests that start it as users do.
package program

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
)

// Folder returns a folder with the program caucus. "make test-all" and .ci/run build it once for all packages,
// and name its folder in CAUCUS_TEST_BIN. Without that variable, Folder builds it into scratch.
func Folder(scratch string) (string, error) {
	if folder := os.Getenv("CAUCUS_TEST_BIN"); folder != "" {
		return folder, nil
	}
	name := "caucus"
	if runtime.GOOS == "windows" {
		name += ".exe"
	}
	return scratch, Build(".", filepath.Join(scratch, name))
}

// Build builds the program of the checkout that contains the folder source, and saves it as file.
// It uses the flags of a release, so all builds share their compiled libraries in Go's cache.
func Build(source, file string, moreFlags ...string) error {
	flags := append([]string{"-buildvcs=false", "-tags=nomsgpack", "-trimpath", "-ldflags=-s -w", "-o", file}, moreFlags...)
	cmd := exec.Command("go", slices.Concat([]string{"build"}, flags, []string{"caucus/cmd/caucus"})...)
	cmd.Dir = source
	cmd.Env = append(os.Environ(), "CGO_ENABLED=0", "GOFLAGS=", "GOGC=400") // the compiler is faster with more memory
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("go build: %w: %s", err, bytes.TrimSpace(out))
	}
	return nil
}
