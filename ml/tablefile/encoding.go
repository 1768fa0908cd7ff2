package tablefile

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

// unpack returns a reader for the file's content, and decompresses it if it is gzip.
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

// limitedGzip limits the decompressed size, to guard against gzip bombs. A local file is limited only by maxRatio, and may
// exceed MaxUnpacked, because commands read such a file chunk by chunk rather than into memory.
type limitedGzip struct {
	unpacked counter
	packed   *counter
}

func (z *limitedGzip) Read(b []byte) (int, error) {
	limit := UnpackedLimit(z.packed.read)
	if _, isLocal := z.packed.Reader.(*os.File); isLocal {
		limit = max(limit, maxRatio*z.packed.read)
	}
	if z.unpacked.read > limit {
		return 0, errLargeGzip
	}
	return z.unpacked.Read(b)
}

// decode converts UTF-16 to UTF-8, drops a byte order mark and converts \r line endings. It rejects binary files and HTML.
func decode(in *bufio.Reader) (io.Reader, error) {
	start, _ := in.Peek(4096)
	if bytes.HasPrefix(start, []byte("\xff\xfe")) || bytes.HasPrefix(start, []byte("\xfe\xff")) {
		in = bufio.NewReader(transform.NewReader(in, unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewDecoder()))
		return withNewlines(in), nil
	}
	if bytes.HasPrefix(start, []byte("\xef\xbb\xbf")) {
		_, err := in.Discard(3)
		return withNewlines(in), err
	}
	trimmed := bytes.ToLower(bytes.TrimSpace(start))
	switch {
	case bytes.HasPrefix(start, []byte("\xd0\xcf\x11\xe0")):
		return nil, errors.New("this is an old or password-protected spreadsheet: save it as .xlsx or CSV")
	case bytes.HasPrefix(trimmed, []byte("<!doctype")), bytes.HasPrefix(trimmed, []byte("<html")):
		return nil, errors.New("this is a web page, not the table itself: look for a download or raw button on the page")
	case bytes.IndexByte(start, 0) >= 0:
		return nil, errors.New("this is not a text file: save the table as CSV")
	}
	return withNewlines(in), nil
}

// withNewlines converts the line ends of classic Mac OS, which are a bare \r.
func withNewlines(in *bufio.Reader) io.Reader {
	if start, _ := in.Peek(4096); bytes.IndexByte(start, '\n') < 0 && bytes.IndexByte(start, '\r') >= 0 {
		return macLines{in}
	}
	return in
}

// toUTF8 decodes invalid UTF-8 as Windows-1252, which most Windows programs write. It normalises valid UTF-8 to NFC,
// because some programs write a letter and its accent as two characters.
func toUTF8(s string) (text string, wasUTF8 bool) {
	if !utf8.ValidString(s) {
		s, _ = charmap.Windows1252.NewDecoder().String(s)
		return s, false
	}
	return norm.NFC.String(s), true
}
