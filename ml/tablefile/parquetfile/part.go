package parquetfile

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"os"
	"path/filepath"
	"strings"

	"github.com/parquet-go/parquet-go"
	"github.com/parquet-go/parquet-go/compress"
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
	f, err = parquet.OpenFile(p, p.info.Size(), parquet.SkipPageIndex(true), parquet.SkipBloomFilters(true), codecs)
	return f, damaged(err)
}

// codecs replaces those codecs of the library that fail on no bytes.
var codecs = parquet.FileCompressionCodecs(
	lenientCodec{&parquet.Snappy}, lenientCodec{&parquet.Gzip}, lenientCodec{&parquet.Brotli},
)

// A lenientCodec decodes no bytes to no bytes. Java's writer stores a version 2 page of nulls that way.
type lenientCodec struct{ compress.Codec }

func (c lenientCodec) Decode(dst, src []byte) ([]byte, error) {
	if len(src) == 0 {
		return dst[:0], nil
	}
	return c.Codec.Decode(dst, src)
}

// named adds the part's name to an error.
func (p *parquetPart) named(err error) error {
	if err == nil || p.name == "" {
		return err
	}
	return fmt.Errorf("%s: %w", p.name, err)
}

// findParts describes the named files of a folder, or the file itself if there are no names.
func findParts(file *os.File, names []string) (parts []*parquetPart, err error) {
	if names == nil {
		info, err := file.Stat()
		return []*parquetPart{{file: file, info: info}}, err
	}
	for _, name := range names {
		part := &parquetPart{folder: file.Name(), name: name}
		part.keys, part.values = partitionOf(name)
		if part.info, err = os.Stat(filepath.Join(part.folder, name)); err != nil {
			return nil, err
		}
		parts = append(parts, part)
	}
	return parts, nil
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
