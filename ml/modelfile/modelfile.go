// Package modelfile tells Caucus's model files apart by their first kilobyte. All are gzipped JSON.
package modelfile

import (
	"bytes"
	"compress/gzip"
	"io"
	"regexp"
)

// Format is the format version that this program writes. It reads all earlier ones.
const Format = 12

// PackName is the file name in the gzip header of a pack.
const PackName = "caucus team"

var trainedStart = regexp.MustCompile(`^\{"format":"caucus model","version":\d+,"card":`)

// IsTrained reports whether "caucus train" wrote the file.
func IsTrained(start []byte) bool { return trainedStart.Match(firstBytes(start)) }

// IsExport reports whether "caucus export" or Python's node.save wrote the file.
func IsExport(start []byte) bool { return bytes.Contains(firstBytes(start), []byte(`,"manifest":`)) }

// IsPack reports whether "caucus pack" wrote the file.
func IsPack(start []byte) bool {
	z, err := gzip.NewReader(bytes.NewReader(start))
	return err == nil && z.Name == PackName
}

// firstBytes decompresses the beginning of a file. It returns nil if that is not gzipped.
func firstBytes(start []byte) []byte {
	z, err := gzip.NewReader(bytes.NewReader(start))
	if err != nil {
		return nil
	}
	text, _ := io.ReadAll(io.LimitReader(z, 64)) // ignore the error: start is only the beginning of the stream
	return text
}
