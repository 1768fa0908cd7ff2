package picture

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

// deepestInZip limits the folders in a name. Memory grows with the square of their number.
const deepestInZip = 32

var (
	intoZip   = regexp.MustCompile(`(?i)^(.*?\.zip)(/.*)?$`)
	tableName = regexp.MustCompile(`(?i)^[^._].*\.(csv|tsv|tab|data|arff|jsonl|ndjson|xlsx|parquet)$`) // but not a classesFile
)

// within returns where a path is, and its name there. A zip file of pictures is like a folder: photos.zip/rose/1.jpg.
func within(name string) (fs.FS, string) {
	if parts := intoZip.FindStringSubmatch(filepath.ToSlash(name)); parts != nil {
		if files := openZip(parts[1]); files != nil {
			return files, path.Clean("." + parts[2])
		}
	}
	return disk{}, name
}

// disk takes any path of this machine, unlike os.DirFS.
type disk struct{}

func (disk) Open(name string) (fs.File, error)     { return os.Open(name) }
func (disk) Stat(name string) (fs.FileInfo, error) { return os.Stat(name) }

// reopened is a file that is open only during a read. Windows can neither delete nor replace an open file.
type reopened string

func (name reopened) ReadAt(b []byte, offset int64) (int, error) {
	file, err := os.Open(string(name))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	return file.ReadAt(b, offset)
}

// lastZip keeps the directory of a zip file: else it would be read for each picture.
var lastZip struct {
	sync.Mutex
	name  string
	info  fs.FileInfo
	files fs.FS
}

// openZip returns nil unless this is a zip file with pictures and without a table.
func openZip(name string) fs.FS {
	name, _ = filepath.Abs(name) // else the next line fails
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
	z.File = mendNames(z.File)
	isRefused := func(f *zip.File) bool {
		return tableName.MatchString(path.Base(f.Name)) || strings.Count(f.Name, "/") > deepestInZip
	}
	if slices.ContainsFunc(z.File, isRefused) || !slices.ContainsFunc(z.File, func(f *zip.File) bool { return HasEnding(f.Name) }) {
		return nil
	}
	z.RegisterDecompressor(zip.Deflate, func(r io.Reader) io.ReadCloser {
		return flate.NewReader(bufio.NewReaderSize(r, 256<<10)) // else the file is opened for each 4 KB
	})
	lastZip.name, lastZip.info, lastZip.files = name, info, z
	return z
}

// mendNames returns the files of a zip file with names that package zip can list. One other name would spoil its
// whole folder. Of two files with one name, the later one counts. Folders need no entry.
func mendNames(entries []*zip.File) []*zip.File {
	byName := map[string]*zip.File{}
	for _, f := range entries {
		if !utf8.ValidString(f.Name) {
			f.Name, _ = charmap.CodePage850.NewDecoder().String(f.Name) // as Explorer writes it in western Europe
		}
		name := strings.ReplaceAll(f.Name, `\`, "/") // as PowerShell writes it
		f.Name = path.Clean("/" + name)[1:]
		if f.Name != "" && !strings.HasSuffix(name, "/") {
			byName[f.Name] = f
		}
	}
	return slices.Collect(maps.Values(byName))
}
