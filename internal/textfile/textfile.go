// Package textfile turns the bytes of a user's file into text.
//
// A file is UTF-8, or UTF-16 if its byte order mark says so. The mark is dropped. Other encodings are refused, since
// their bytes do not say which one they are.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ErrNotUTF8 is the error of a reader from NewReader, once it has returned the text before the first invalid byte.
var ErrNotUTF8 = encoding.ErrInvalidUTF8

// NewReader returns the text of a file, as valid UTF-8.
func NewReader(file io.Reader) io.Reader {
	return transform.NewReader(file, transform.Chain(unicode.BOMOverride(transform.Nop), encoding.UTF8Validator))
}

// Decode returns the text of a whole file. The error names the file, and its first invalid line.
func Decode(name string, content []byte) ([]byte, error) {
	text, err := io.ReadAll(NewReader(bytes.NewReader(content)))
	if errors.Is(err, ErrNotUTF8) {
		line := 1 + bytes.Count(text, []byte("\n"))
		return nil, fmt.Errorf("%s: line %d is not UTF-8. Save the file with the encoding UTF-8", name, line)
	}
	return text, err
}

// Read is os.ReadFile followed by Decode.
func Read(path string) ([]byte, error) {
	content, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return Decode(path, content)
}
