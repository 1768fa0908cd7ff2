package picture

import (
	"archive/zip"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
)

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

// lastZip stays open: else its whole directory would be read for each picture.
var lastZip struct {
	sync.Mutex
	info  fs.FileInfo
	files fs.FS
}

// openZip returns nil unless this is a zip file with pictures and without a table.
func openZip(name string) fs.FS {
	info, err := os.Stat(name)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	lastZip.Lock()
	defer lastZip.Unlock()
	if os.SameFile(info, lastZip.info) && info.ModTime().Equal(lastZip.info.ModTime()) {
		return lastZip.files
	}
	z, err := zip.OpenReader(name) // the garbage collector closes it, when nobody reads it any more
	if err != nil {
		return nil
	}
	isTable := func(f *zip.File) bool { return tableName.MatchString(path.Base(f.Name)) }
	if slices.ContainsFunc(z.File, isTable) || !slices.ContainsFunc(z.File, func(f *zip.File) bool { return HasEnding(f.Name) }) {
		z.Close()
		return nil
	}
	for _, f := range z.File {
		f.Name = strings.ReplaceAll(f.Name, `\`, "/") // as PowerShell writes it
	}
	lastZip.info, lastZip.files = info, z
	return z
}
