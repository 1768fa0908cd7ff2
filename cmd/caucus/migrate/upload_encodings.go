package migrate

import (
	"archive/zip"
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"caucus/cluster/machine"
	"caucus/cluster/state"
	"caucus/internal/textfile"
	"caucus/ml/tablefile"
)

// convertUploads saves uploaded tables as UTF-8, with the cells that releases up to 0.11.0 read from them. So labelled
// rows and hidden tests still match. Handed-out tables were always stored as UTF-8.
func convertUploads(f *folder) {
	roaming := f.Path("files")
	for _, dir := range slices.Compact([]string{roaming, machine.This().NonRoaming(roaming)}) {
		_ = filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error { // most nodes have no uploads
			if err == nil && entry.Type().IsRegular() {
				f.convertUpload(path)
			}
			return nil
		})
	}
}

func (f *folder) convertUpload(path string) {
	content, err := convertedZip(path)
	if errors.Is(err, zip.ErrFormat) {
		content, err = convertedTable(path, func() (io.ReadCloser, error) { return os.Open(path) })
	}
	file, isInside := strings.CutPrefix(path, f.Path("")+string(filepath.Separator))
	_, isUnreadable := errors.AsType[*fs.PathError](err) // any other error is that of a damaged archive
	switch {
	case isUnreadable:
		f.fail(file, err)
	case err != nil || content == nil:
	case isInside:
		f.write(file, content)
	default: // on Windows; earlier releases read the result alike, so it need not wait for the other steps
		if err := state.Replace(path, content); err != nil {
			f.fail(file, err)
		}
	}
}

// convertedZip returns a zip file with its tables in UTF-8, or nil if they already are.
func convertedZip(path string) ([]byte, error) {
	old, err := zip.OpenReader(path)
	if err != nil {
		return nil, err
	}
	defer old.Close()
	tables := map[*zip.File][]byte{}
	for _, file := range old.File {
		if content, err := convertedTable(file.Name, file.Open); err == nil && content != nil {
			tables[file] = content
		}
	}
	if len(tables) == 0 {
		return nil, nil
	}
	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	for _, file := range old.File {
		if tables[file] == nil {
			err = cmp.Or(err, archive.Copy(file))
			continue
		}
		w, err := archive.Create(file.Name)
		if err != nil {
			return nil, err
		}
		_, _ = w.Write(tables[file]) // writing to a buffer cannot fail
	}
	err = cmp.Or(err, archive.Close())
	return packed.Bytes(), err
}

var tableName = regexp.MustCompile(`(?i)\.(csv|tsv|tab|txt|data|arff)(\.gz)?$`)

// convertedTable returns a table in UTF-8, gzipped if it was. It returns nil for one in UTF-8, and for any other file.
func convertedTable(name string, open func() (io.ReadCloser, error)) ([]byte, error) {
	file, err := open()
	if err != nil {
		return nil, err
	}
	defer file.Close()
	in := bufio.NewReader(file)
	start, _ := in.Peek(2)
	isGzip := string(start) == "\x1f\x8b"
	if isGzip {
		unpacked, err := gzip.NewReader(in)
		if err != nil {
			return nil, err
		}
		in = bufio.NewReader(unpacked)
	}
	if start, _ = in.Peek(4096); bytes.IndexByte(start, 0) >= 0 { // UTF-16, or no text
		return nil, nil
	}
	const maxUpload = 2 << 30 // limits what a gzip file unpacks to
	content, err := io.ReadAll(io.LimitReader(in, maxUpload))
	if err != nil || int64(len(content)) == maxUpload {
		return nil, err
	}
	isBinary := !tableName.MatchString(name) && slices.ContainsFunc(content, func(b byte) bool { return b < '\t' })
	if _, err := io.Copy(io.Discard, textfile.NewReader(bytes.NewReader(content))); err == nil || isBinary {
		return nil, nil
	}
	content = asFormerlyRead(content)
	if !isGzip {
		return content, nil
	}
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	_, _ = w.Write(content) // writing to a buffer cannot fail
	err = w.Close()
	return packed.Bytes(), err
}

// asFormerlyRead decodes each cell that is not UTF-8 as Windows-1252. In JSON Lines, each invalid byte was U+FFFD.
func asFormerlyRead(content []byte) []byte {
	content = bytes.TrimPrefix(content, []byte("\ufeff"))
	if bytes.HasPrefix(bytes.TrimSpace(content), []byte("{")) {
		return []byte(string(bytes.Runes(content)))
	}
	separator := ','
	if r, err := tablefile.Open(bytes.NewReader(bytes.ToValidUTF8(content, []byte("?"))), tablefile.Layout{}); err == nil {
		separator = r.Separator()
	}
	cell := regexp.MustCompile(fmt.Sprintf(`("[^"]*")+|[^%c\r\n]+`, separator))
	text := []byte("\ufeff") // predictions for such a file began with the mark, which Excel needs
	for line := range bytes.Lines(content) {
		if !utf8.Valid(line) {
			line = cell.ReplaceAllFunc(line, fromWindows1252)
		}
		text = append(text, line...)
	}
	return text
}

func fromWindows1252(cell []byte) []byte {
	if utf8.Valid(cell) {
		return cell
	}
	text, _ := charmap.Windows1252.NewDecoder().Bytes(cell) // cannot fail: an undefined byte becomes U+FFFD
	return text
}
