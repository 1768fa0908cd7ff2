package tablefile

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

// Decompression limits, which keep a zip bomb from exhausting memory.
const (
	maxPacked     = 200 << 20
	MaxUnpacked   = 512 << 20
	maxRatio      = 200      // maximum compression ratio
	alwaysAllowed = 32 << 20 // this size is allowed at any ratio: a one-hot table compresses 500-fold
)

// UnpackedRule states UnpackedLimit, for messages.
var UnpackedRule = fmt.Sprintf("the limit is %d times the packed size, and %d MB", maxRatio, MaxUnpacked>>20)

// UnpackedLimit returns the maximum decompressed size for a file of the given compressed size. Pass the size of the
// outermost file, so that nested archives cannot multiply the limit.
func UnpackedLimit(packed int64) int64 { return min(MaxUnpacked, max(alwaysAllowed, maxRatio*packed)) }

var tableEndings = []string{".csv", ".tsv", ".tab", ".data", ".arff", ".jsonl", ".ndjson", ".xlsx", ".parquet"}

// tableInZip opens the one table of a zip file. It returns nil for a spreadsheet, which is a zip file, too.
func tableInZip(packed []byte, limit int64) (io.Reader, error) {
	z, err := zip.NewReader(bytes.NewReader(packed), int64(len(packed)))
	if err != nil || slices.ContainsFunc(z.File, func(f *zip.File) bool { return f.Name == "[Content_Types].xml" || f.Name == "mimetype" }) {
		return nil, nil
	}
	files := slices.DeleteFunc(z.File, func(f *zip.File) bool { // skip folders, and the hidden files that macOS adds
		return f.FileInfo().IsDir() || strings.HasPrefix(path.Base(f.Name), ".")
	})
	var names []string
	var found *zip.File
	for _, f := range files {
		if len(files) == 1 || slices.Contains(tableEndings, strings.ToLower(path.Ext(f.Name))) {
			names, found = append(names, f.Name), f
		}
	}
	switch {
	case len(names) != 1:
		return nil, fmt.Errorf("this zip file has %d tables %.60q: unpack it, and name one file", len(names), names[:min(len(names), 5)])
	case found.UncompressedSize64 > uint64(limit): // archive/zip enforces the declared size
		return nil, fmt.Errorf("%.60q is too large to read from a zip file (%d MB): %s. Unpack it",
			found.Name, found.UncompressedSize64>>20, UnpackedRule)
	}
	r, err := found.Open()
	if err != nil {
		return nil, fmt.Errorf("%.60q cannot be read from this zip file (%w): unpack it", found.Name, err)
	}
	return r, nil
}
