package tablefile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/parquet-go/parquet-go"
)

// A parquetPart is one file of a Parquet table.
type parquetPart struct {
	file *os.File    // nil in a folder, which may have more parts than a process can keep open
	info fs.FileInfo // as of when the table was opened

	folder, name string   // name is relative to folder
	keys, values []string // of its partition, such as year and 2024
}

var errChanged = errors.New("the file has changed while it was read: try again")

func (p *parquetPart) ReadAt(b []byte, offset int64) (n int, err error) {
	file := p.file
	if file == nil {
		if file, err = os.Open(filepath.Join(p.folder, p.name)); err != nil {
			return 0, err
		}
		defer file.Close()
	}
	now, err := file.Stat()
	if err != nil {
		return 0, err
	}
	if now.Size() != p.info.Size() || !now.ModTime().Equal(p.info.ModTime()) {
		return 0, errChanged
	}
	return file.ReadAt(b, offset)
}

// open reads the part's metadata.
func (p *parquetPart) open() (f *parquet.File, err error) {
	defer recoverDamaged(&err)
	f, err = parquet.OpenFile(p, p.info.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true))
	return f, damaged(err)
}

// named adds the part's name to an error.
func (p *parquetPart) named(err error) error {
	if err == nil || p.name == "" {
		return err
	}
	return fmt.Errorf("%s: %w", p.name, err)
}

// Parts lists the files of a folder that holds one Parquet table, as Spark and Dask write it, or returns nil. The names
// may differ only in their numbers, so train.parquet and test.parquet do not qualify.
func Parts(folder string) []string { return Layout{}.Parts(folder) }

// Parts is like the function Parts, but follows o.Partitioned.
func (o Layout) Parts(folder string) []string {
	names, _ := o.listParts(folder, "")
	return names
}

var partNumber = regexp.MustCompile(`[-0-9a-f]*\d[-0-9a-f]*`)

// listParts returns the parts in a subfolder of root, relative to root.
func (o Layout) listParts(root, subfolder string) (parts []string, err error) {
	names, err := o.visibleNames(filepath.Join(root, subfolder))
	if err != nil {
		return nil, err
	}
	stem := func(name string) string { return partNumber.ReplaceAllString(name, "") }
	for _, name := range names {
		path := filepath.Join(subfolder, name)
		switch {
		case isPartition(filepath.Join(root, path)):
			if !o.Partitioned {
				return nil, fmt.Errorf("partitions such as %s are read only for prediction: save the table as one file", name)
			}
			below, err := o.listParts(root, path)
			if err != nil {
				return nil, err
			}
			parts = append(parts, below...)
		case filepath.Ext(name) != ".parquet":
			return nil, fmt.Errorf("a folder is read as one Parquet table, but %s is no .parquet file: name one file", path)
		case stem(name) != stem(names[0]):
			return nil, fmt.Errorf("%s and %s are not named like parts of one table: name one file", names[0], name)
		default:
			parts = append(parts, path)
		}
	}
	return parts, nil
}

// visibleNames lists a folder in the order of its rows, without _SUCCESS, checksums and the like.
func (o Layout) visibleNames(folder string) (names []string, err error) {
	entries, err := os.ReadDir(folder)
	for _, entry := range entries {
		name := entry.Name()
		isMetadata := name[0] == '_' && !(o.Partitioned && isPartition(filepath.Join(folder, name)))
		if name[0] != '.' && !isMetadata {
			names = append(names, name)
		}
	}
	// Names of one length are padded, or have random ids, whose digits are no numbers.
	if o.Partitioned && slices.ContainsFunc(names, func(name string) bool { return len(name) != len(names[0]) }) {
		sortNaturally(names)
	}
	return names, err
}

var digitRun = regexp.MustCompile(`\d+`)

// sortNaturally puts part.2 before part.10.
func sortNaturally(names []string) {
	padded := map[string]string{}
	for _, name := range names {
		padded[name] = digitRun.ReplaceAllStringFunc(name, func(n string) string { return fmt.Sprintf("%032s", n) })
	}
	slices.SortStableFunc(names, func(a, b string) int { return cmp.Compare(padded[a], padded[b]) })
}

func isPartition(path string) bool {
	if strings.Index(filepath.Base(path), "=") < 1 {
		return false
	}
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

func isFolder(file *os.File) bool {
	info, err := file.Stat()
	return err == nil && info.IsDir()
}

// partitionOf returns the columns in a path such as year=2024/city=New%20York/part.0.parquet.
func partitionOf(path string) (keys, values []string) {
	unescape := func(s string) string {
		plain, _ := url.PathUnescape(s) // fails on a % that escapes nothing
		return textOrHex(cmp.Or(plain, s))
	}
	for folder := range strings.SplitSeq(filepath.Dir(path), string(filepath.Separator)) {
		key, value, ok := strings.Cut(folder, "=")
		if value == "__HIVE_DEFAULT_PARTITION__" {
			value = ""
		}
		if ok {
			keys = append(keys, unescape(key))
			values = append(values, unescape(value))
		}
	}
	return keys, values
}

func (t *Reader) openParts(folder string) error {
	if _, err := os.Stat(filepath.Join(folder, "_delta_log")); err == nil {
		return errors.New("this is a Delta table, whose files also contain deleted rows. " +
			"Save it as one file in Python: DeltaTable(FOLDER).to_pandas().to_parquet(FILE)")
	}
	names, err := t.layout.listParts(folder, "")
	if names == nil {
		return cmp.Or(err, errors.New("this folder has no Parquet file"))
	}
	var parts []*parquetPart
	for _, name := range names {
		part := &parquetPart{folder: folder, name: name}
		part.keys, part.values = partitionOf(name)
		if part.info, err = os.Stat(filepath.Join(folder, name)); err != nil {
			return err
		}
		parts = append(parts, part)
	}
	return t.openParquetTable(parts)
}
