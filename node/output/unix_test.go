//go:build unix

package output_test

import (
	"io"
	"io/fs"
	"os"
	"syscall"
	"testing"

	"caucus/internal/must"
	"caucus/node/output"
)

func wantMode(t *testing.T, path string, want fs.FileMode) {
	t.Helper()
	info, err := os.Lstat(path)
	must.NoError(t, err)
	if info.Mode() != want {
		t.Fatalf("%s has the mode %v, want %v", path, info.Mode(), want)
	}
}

func TestLinksAndPermissionsSurvive(t *testing.T) {
	t.Chdir(t.TempDir())
	must.NoError(t, os.MkdirAll("a/b", 0o700), os.Symlink("a/b", "folder"), os.Symlink("../target", "a/b/link"))
	out := output.File{Path: "folder/link", Kind: output.Scores}
	must.NoError(t, out.SaveBytes([]byte(scores)), os.Chmod("a/target", 0o660), os.Link("a/target", "backup"))
	must.NoError(t, out.SaveBytes([]byte(scores+"new")))
	wantContent(t, "a/target", scores+"new")
	wantContent(t, "backup", scores)
	wantMode(t, "a/target", 0o660)

	must.NoError(t, output.File{Path: "private", Kind: output.Pack}.SaveBytes(nil))
	wantMode(t, "private", 0o600)
}

func TestAPipeIsWrittenDirectly(t *testing.T) {
	t.Chdir(t.TempDir())
	must.NoError(t, syscall.Mkfifo("pipe", 0o600))
	pipe, err := os.OpenFile("pipe", os.O_RDONLY|syscall.O_NONBLOCK, 0)
	must.NoError(t, err, output.File{Path: "pipe", Kind: output.Scores}.SaveBytes([]byte(scores)))
	defer pipe.Close()
	wantMode(t, "pipe", fs.ModeNamedPipe|0o600)
	if got, err := io.ReadAll(pipe); string(got) != scores {
		t.Errorf("the pipe has %q: %v", got, err)
	}
}
