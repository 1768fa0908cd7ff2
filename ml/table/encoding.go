package table

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
	"golang.org/x/text/unicode/norm"
)

// unpack reads what gzip has packed.
func unpack(file *counter) (*bufio.Reader, error) {
	in := bufio.NewReaderSize(file, 64<<10)
	start, err := in.Peek(2)
	if len(start) == 0 {
		if err != io.EOF {
			return nil, err
		}
		return nil, errors.New("the file is empty")
	}
	if string(start) != "\x1f\x8b" {
		return in, nil
	}
	z, err := gzip.NewReader(in)
	if err != nil {
		return nil, fmt.Errorf("the compressed file is damaged: %w", err)
	}
	return bufio.NewReaderSize(&limitedGzip{counter{Reader: z}, file}, 64<<10), nil
}

var errLargeGzip = errors.New("the table is too large to read from a .gz file: unpack it")

// limitedGzip has the limits of a zip file. Only a file of this machine may unpack to over maxUnpacked: a command
// answers it in parts, however large it is.
type limitedGzip struct {
	unpacked counter
	packed   *counter
}

func (z *limitedGzip) Read(b []byte) (int, error) {
	limit := unpackedLimit(z.packed.read)
	if _, isLocal := z.packed.Reader.(*os.File); isLocal {
		limit = max(limit, mostPacked*z.packed.read)
	}
	if z.unpacked.read > limit {
		return 0, errLargeGzip
	}
	return z.unpacked.Read(b)
}

// decode turns UTF-16 into UTF-8 and ends each line with \n. It refuses what is no table at all.
func decode(in *bufio.Reader) (io.Reader, error) {
	start, _ := in.Peek(4096)
	if bytes.HasPrefix(start, []byte("\xff\xfe")) || bytes.HasPrefix(start, []byte("\xfe\xff")) {
		return transform.NewReader(in, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder()), nil
	}
	if bytes.HasPrefix(start, []byte("\xef\xbb\xbf")) {
		_, err := in.Discard(3)
		return in, err
	}
	if bytes.IndexByte(start, '\n') < 0 && bytes.IndexByte(start, '\r') >= 0 {
		return macLines{in}, nil // of an old Mac program
	}
	trimmed := bytes.ToLower(bytes.TrimSpace(start))
	switch {
	case bytes.HasPrefix(start, []byte("\xd0\xcf\x11\xe0")):
		return nil, errors.New("this is an old spreadsheet, or one with a password: save it as .xlsx or CSV")
	case bytes.HasPrefix(trimmed, []byte("<!doctype")), bytes.HasPrefix(trimmed, []byte("<html")):
		return nil, errors.New("this is a web page, not the table itself: look for a download or raw button on the page")
	case bytes.IndexByte(start, 0) >= 0:
		return nil, errors.New("this is not a text file: save the table as CSV")
	}
	return in, nil
}

// toUTF8 reads what is not UTF-8 as Windows-1252, which most programs for Windows write. It joins
// an accent with its letter: some programs write them as two characters.
func toUTF8(s string) (text string, wasUTF8 bool) {
	if !utf8.ValidString(s) {
		s, _ = charmap.Windows1252.NewDecoder().String(s)
		return s, false
	}
	return norm.NFC.String(s), true
}

func isASCII(s string) bool {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return false
		}
	}
	return true
}
