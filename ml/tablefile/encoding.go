package tablefile

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"os"

	"caucus/internal/textfile"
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
	if string(start) != gzipMagic {
		return in, nil
	}
	z, err := gzip.NewReader(in)
	if err != nil {
		return nil, fmt.Errorf("the compressed file is damaged: %w", err)
	}
	return bufio.NewReaderSize(&limitedGzip{counter{Reader: z}, file}, 64<<10), nil
}

var errLargeGzip = fmt.Errorf("the table is too large to read from a .gz file: %s. Unpack it", UnpackedRule)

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

// decode returns the text of a file, with \n for bare \r line endings. It rejects binary files and HTML.
func decode(file *bufio.Reader) (io.Reader, error) {
	raw, _ := file.Peek(4096)
	switch {
	case bytes.HasPrefix(raw, []byte("\xd0\xcf\x11\xe0")):
		return nil, errors.New("this is an old or password-protected spreadsheet: save it as .xlsx or CSV")
	case bytes.IndexByte(raw, 0) >= 0 && !hasBOM(file): // UTF-16 has zero bytes, too
		return nil, errors.New("this is not a text file: save the table as CSV")
	}
	text := bufio.NewReader(textfile.NewReader(file))
	start, _ := text.Peek(4096)
	start = bytes.ToLower(bytes.TrimSpace(start))
	if bytes.HasPrefix(start, []byte("<!doctype")) || bytes.HasPrefix(start, []byte("<html")) {
		return nil, errors.New("this is a web page, not the table itself: look for a download or raw button on the page")
	}
	return withNewlines(text), nil
}

func hasBOM(file *bufio.Reader) bool {
	return begins(file, "\ufeff") || begins(file, "\xff\xfe") || begins(file, "\xfe\xff")
}

func notUTF8(line int) error {
	return fmt.Errorf(`line %d is not UTF-8. In Excel, save the file as "CSV UTF-8", or use the .xlsx workbook itself`, line)
}

// withNewlines converts the line ends of classic Mac OS, which are a bare \r.
func withNewlines(in *bufio.Reader) io.Reader {
	if start, _ := in.Peek(4096); bytes.IndexByte(start, '\n') < 0 && bytes.IndexByte(start, '\r') >= 0 {
		return macLines{in}
	}
	return in
}
