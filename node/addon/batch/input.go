package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"caucus/ml/images"
	"caucus/ml/tablefile"
)

// Stdin is the path that means standard input.
const Stdin = "-"

// An openedFile is an opened file or folder, or the copy of a pipe.
type openedFile struct {
	path  string // as the user has named it
	file  *os.File
	size  int64
	close func()

	isRemote bool // it comes from another machine, so it must not be parsed as Parquet
}

func openPath(ctx context.Context, path string) (*openedFile, error) {
	in := &openedFile{path: path, file: os.Stdin, close: func() {}}
	if path != Stdin {
		file, err := os.Open(path)
		if err != nil {
			return nil, explainPath(path, err)
		}
		in = &openedFile{path: path, file: file, close: func() { file.Close() }}
	}
	info, err := in.file.Stat()
	if err != nil {
		in.close()
		return nil, err
	}
	offset, _ := in.file.Seek(0, io.SeekCurrent) // a script may have read the first lines of standard input
	if info.IsDir() || images.IsFile(info) && offset == 0 {
		in.size = info.Size()
		return in, nil
	}
	defer in.close()
	return spool(ctx, path, in.file)
}

// explainPath adds advice for paths that Spark and Dask accept.
func explainPath(path string, err error) error {
	switch {
	case errors.Is(err, fs.ErrPermission):
	case strings.Contains(path, "://"):
		return fmt.Errorf("%s is a URL: download it, or pipe it into \"caucus consensus -\"", path)
	case strings.Contains(path, "*"):
		return fmt.Errorf("%s is a pattern: name one file, or the folder of the Parquet parts", path)
	}
	return err
}

// spool copies a pipe to a temporary file. Its last row may be the one that shows how to read dates, and Parquet has its
// metadata at the end.
func spool(ctx context.Context, path string, pipe io.Reader) (*openedFile, error) {
	const failed = "copying the piped file: %w. Name the file instead, or set TMPDIR"
	file, err := os.CreateTemp("", "caucus-*")
	if err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	isRemoved := os.Remove(file.Name()) == nil // so a killed process leaves nothing, except on Windows
	in := &openedFile{path: path, file: file, close: func() {
		file.Close()
		if !isRemoved {
			os.Remove(file.Name())
		}
	}}
	copied := make(chan error, 1)
	go func() { // a read of standard input cannot be cancelled
		var err error
		in.size, err = io.Copy(file, pipe)
		copied <- err
	}()
	select {
	case err = <-copied:
	case <-ctx.Done():
		in.close()
		return nil, ctx.Err()
	}
	if err != nil {
		in.close()
		return nil, fmt.Errorf(failed, err)
	}
	return in, nil
}

func (in *openedFile) rewind() error {
	_, err := in.file.Seek(0, io.SeekStart)
	return err
}

// rows returns a reader at the first row, which replaces any earlier one.
func (in *openedFile) rows(layout tablefile.Layout) (*tablefile.Reader, error) {
	if err := in.rewind(); err != nil {
		return nil, err
	}
	layout.Size = in.size
	if in.isRemote {
		return tablefile.Open(io.LimitReader(in.file, in.size), layout) // only an *os.File may be Parquet
	}
	return tablefile.Open(in.file, layout)
}

// isImages reports whether an image model takes the file for an image or a folder of them, and not for a list.
func (in *openedFile) isImages() bool {
	return images.IsFolder(in.path) || images.HasExtension(in.path)
}

// partsOf returns the Parquet parts at path in the order of their rows, or nil if it is no such folder.
func partsOf(path string) []string { return tablefile.Layout{Partitioned: true}.Parts(path) }
