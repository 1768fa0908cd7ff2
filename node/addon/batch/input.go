package batch

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"caucus/ml"
	"caucus/ml/images"
	"caucus/ml/tablefile"
	"caucus/ml/tablefile/parquetfile"
	"caucus/node/note"
)

// Stdin is the path that means standard input.
const Stdin = "-"

// An openedFile is an opened file or folder, or the copy of a pipe.
type openedFile struct {
	file  *os.File
	size  int64
	close func()

	isRemote bool // it comes from another machine, so it must not be parsed as Parquet
}

func openPath(ctx context.Context, path string) (*openedFile, error) {
	in := &openedFile{file: os.Stdin, close: func() {}}
	if path != Stdin {
		file, err := os.Open(path)
		if err != nil {
			return nil, explainPath(path, err)
		}
		in = &openedFile{file: file, close: func() { file.Close() }}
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
	return spool(ctx, in.file)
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
func spool(ctx context.Context, pipe io.Reader) (*openedFile, error) {
	const failed = "copying the piped file: %w. Name the file instead, or set TMPDIR"
	file, err := os.CreateTemp("", "caucus-*")
	if err != nil {
		return nil, fmt.Errorf(failed, err)
	}
	isRemoved := os.Remove(file.Name()) == nil // so a killed process leaves nothing, except on Windows
	in := &openedFile{file: file, close: func() {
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

// rows returns a reader at the first row, which replaces any earlier one.
func (in *openedFile) rows(layout tablefile.Layout) (*tablefile.Reader, error) {
	if _, err := in.file.Seek(0, io.SeekStart); err != nil {
		return nil, err
	}
	layout.Size = in.size
	if in.isRemote {
		return tablefile.Open(io.LimitReader(in.file, in.size), layout) // only an *os.File may be Parquet
	}
	return tablefile.Open(in.file, layout)
}

// excerpt returns nil if the first rows cannot be read. Reading all rows then reports the error.
func (in *openedFile) excerpt(layout tablefile.Layout) (e *excerpt) {
	if _, err := in.file.Seek(0, io.SeekStart); err == nil {
		e, _ = readExcerpt(in.file, layout)
	}
	return e
}

// openInput sets j.in. It first scans the whole file to detect each column's format, so that all chunks are parsed alike.
func (j *job) openInput(ctx context.Context) (err error) {
	if j.card.IsImageModel() {
		return j.openImages(ctx, j.input.file)
	}
	j.Layout.Partitioned = true
	if !j.input.isRemote && j.isImages() {
		return ErrImagesUnsupported
	}
	j.Layout.Names = ml.Names(j.card.Columns)
	j.Layout.KeepEmptyRows = j.sample == nil // the output lines up with the input, but a submission needs an id in each row
	if j.sample != nil {
		j.sample.input = j.input.excerpt(j.Layout)
		if err := errors.Join(j.checkPersons(ctx), j.checkClasses()); err != nil {
			return err
		}
	}
	if err := j.checkSheetRows(); err != nil {
		return err
	}
	if err := j.scanInput(); err != nil {
		return err
	}
	j.Layout.Progress = j.Progress("asking")
	j.in, err = j.input.rows(j.Layout)
	if err == nil && j.isCompact() {
		return parquetfile.CheckCopy(j.in)
	}
	return err
}

func (j *job) isImages() bool {
	return images.HasExtension(j.Data) || j.Layout.Parts(j.Data) == nil && HasImages(j.Data)
}

func (j *job) scanInput() error {
	j.Layout.Progress = j.Progress("scanning the file")
	whole, err := j.input.rows(j.Layout)
	if err != nil {
		return err
	}
	j.forms, err = tablefile.ScanForms(whole)
	j.summary.notes = note.Warnings(whole.Notes()...)
	if whole.NeedsBOM() {
		j.bom = utf8BOM
	}
	return err
}

// parts returns the input's Parquet parts, or nil if it is no such folder.
func (f File) parts() []string { return tablefile.Layout{Partitioned: true}.Parts(f.Data) }

// noteSpoiledFolder warns if the output has changed the table in the input's folder.
func (f File) noteSpoiledFolder(partsBefore []string) {
	folder, _ := filepath.Abs(f.Data) // fails only without a working directory
	saved, _ := filepath.Abs(f.Save)
	isInside := f.Save != "" && strings.HasPrefix(saved, folder+string(filepath.Separator))
	if isInside && !slices.Equal(partsBefore, f.parts()) {
		f.Show(note.Notice("the output is inside %s, so that folder no longer reads as the same table. Move the output out of it.", f.Data))
	}
}
