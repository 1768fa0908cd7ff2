package images

import (
	"archive/zip"
	"bufio"
	"compress/flate"
	"io"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
)

// maxDepth limits the depth of folders. In a zip file, memory grows with its square.
const maxDepth = 32

var (
	intoZip   = regexp.MustCompile(`(?i)^(.*?\.zip)(/.*)?$`)
	tableName = regexp.MustCompile(`(?i)^[^._].*\.(csv|tsv|tab|data|arff|jsonl|ndjson|xlsx|parquet)$`) // does not match _classes.csv
)

// resolve returns the file system that holds a path, and the name in it. A zip of images acts as a folder:
// photos.zip/rose/1.jpg.
func resolve(name string) (fs.FS, string) {
	if parts := intoZip.FindStringSubmatch(filepath.ToSlash(name)); parts != nil {
		if files := openZip(parts[1]); files != nil {
			return files, path.Clean("." + parts[2])
		}
	}
	return disk{}, name
}

// disk is an fs.FS that accepts any operating system path, unlike os.DirFS.
type disk struct{}

func (disk) Open(name string) (fs.File, error)     { return os.Open(name) }
func (disk) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

// reopened is an io.ReaderAt that opens and closes its file for each read. If the file stayed open, a Windows user could not
// delete or replace it.
type reopened string

func (name reopened) ReadAt(b []byte, offset int64) (int, error) {
	file, err := os.Open(string(name))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.ReadAt(b, offset)
}

// lastZip caches the directory of the most recent zip file, so that it is not reread for each image.
var lastZip struct {
	sync.Mutex
	name  string
	info  fs.FileInfo
	files fs.FS
}

// openZip opens a zip file as a file system. It returns nil unless the archive has images and no table.
func openZip(name string) fs.FS {
	name, _ = filepath.Abs(name) // on error, os.Stat below fails too
	info, err := os.Stat(name)
	if err != nil || !IsFile(info) {
		return nil
	}
	lastZip.Lock()
	defer lastZip.Unlock()
	if name == lastZip.name && os.SameFile(info, lastZip.info) && info.ModTime().Equal(lastZip.info.ModTime()) {
		return lastZip.files
	}
	z, err := zip.NewReader(reopened(name), info.Size())
	if err != nil {
		return nil
	}
	z.File = normalizeNames(z.File)
	isRefused := func(f *zip.File) bool {
		return tableName.MatchString(path.Base(f.Name)) || strings.Count(f.Name, "/") > maxDepth
	}
	if slices.ContainsFunc(z.File, isRefused) || !slices.ContainsFunc(z.File, func(f *zip.File) bool { return HasExtension(f.Name) }) {
		return nil
	}
	z.RegisterDecompressor(zip.Deflate, func(r io.Reader) io.ReadCloser {
		return flate.NewReader(bufio.NewReaderSize(r, 256<<10)) // a large buffer avoids reopening the file every 4 KB
	})
	lastZip.name, lastZip.info, lastZip.files = name, info, z
	return z
}

// normalizeNames makes the entries' names valid fs.FS paths, because one invalid name makes its whole folder unreadable. It
// drops folder entries, and keeps the last of several entries with the same name.
func normalizeNames(entries []*zip.File) []*zip.File {
	byName := map[string]*zip.File{}
	for _, f := range entries {
		if !utf8.ValidString(f.Name) {
			f.Name, _ = charmap.CodePage850.NewDecoder().String(f.Name) // Windows Explorer's encoding in western Europe
		}
		name := strings.ReplaceAll(f.Name, `\`, "/") // PowerShell writes backslashes
		f.Name = path.Clean("/" + name)[1:]
		if f.Name != "" && !strings.HasSuffix(name, "/") {
			byName[f.Name] = f
		}
	}
	return slices.Collect(maps.Values(byName))
}
