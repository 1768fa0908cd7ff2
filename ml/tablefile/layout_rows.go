package tablefile

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"strings"

	"caucus/internal/textfile"
)

// A row is one line of the file, or several if a cell in quotes has line breaks.
type row struct {
	cells []string
	line  int
	err   error // if set, cells is nil
}

// textRows splits a text into rows.
type textRows struct {
	separator rune
	inQuotes  bool // each line is in quotes, as if it were one cell
	weka      bool // ARFF syntax: texts may be in single quotes, and % begins a comment
	line      int  // number of the line read last
	left      int  // how many more bytes the row may have
	buffer    *bufio.Reader
	cells     []string
}

func newTextRows(in io.Reader) *textRows {
	r := &textRows{buffer: bufio.NewReaderSize(in, 64<<10)}
	start, _ := r.buffer.Peek(32 << 10)
	r.separator, r.inQuotes = findSeparator(string(start))
	return r
}

// next returns the next row. The call after it may overwrite the cells.
func (r *textRows) next() row {
	r.left = maxRowBytes
	first := r.line + 1
	line, err := r.readLine()
	for err == nil && (line == "" || r.weka && isComment(line)) {
		line, err = r.readLine()
	}
	if err == nil {
		err = r.split(line)
	}
	if err == nil && r.inQuotes && len(r.cells) == 1 {
		err = r.split(r.cells[0])
	}
	if errors.Is(err, errLongRow) {
		err = fmt.Errorf("line %d is longer than %d MB: it has an unclosed quote (\"), or the file is not a table", first, maxRowBytes>>20)
	}
	if err != nil {
		return row{line: r.line, err: err}
	}
	return row{cells: r.cells, line: r.line}
}

var errLongRow = errors.New("a line is longer than 4 MB")

// readLine returns the next line without its end, and without the byte order mark of a file that cat has appended.
func (r *textRows) readLine() (string, error) {
	var line strings.Builder
	for {
		part, err := r.buffer.ReadSlice('\n')
		line.Write(part)
		switch r.left -= len(part); {
		case r.left < 0:
			return "", errLongRow
		case err == nil, err == io.EOF && line.Len() > 0:
			r.line++
			return strings.TrimRight(strings.TrimPrefix(line.String(), "\ufeff"), "\r\n"), nil
		case errors.Is(err, textfile.ErrNotUTF8):
			return "", notUTF8(r.line + 1)
		case err == io.EOF, err == errLargeGzip:
			return "", err
		case err != bufio.ErrBufferFull:
			return "", fmt.Errorf("the file is damaged or truncated: %w", err)
		}
	}
}

// split splits a line into r.cells. A cell is quoted if it begins with a quote. In tab-separated files it must also end with
// one, because plain texts in such files often begin with a quote.
func (r *textRows) split(line string) (err error) {
	if r.separator == ' ' { // some files mix spaces and tabs as separators
		line = strings.TrimSpace(strings.ReplaceAll(line, "\t", " "))
	}
	for r.cells = r.cells[:0]; ; {
		cell, start := "", strings.TrimLeft(line, " ")
		isQuoted := strings.HasPrefix(start, `"`) && (r.separator != '\t' || r.opensMultilineCell(start)) ||
			r.weka && strings.HasPrefix(start, "'")
		if isQuoted {
			if cell, line, err = r.quoted(start); err != nil {
				return err
			}
		} else if r.separator == ' ' {
			line = start
		}
		end := strings.IndexByte(line, byte(r.separator))
		if end < 0 {
			end = len(line)
		}
		if !isQuoted {
			if cell = line[:end]; end > 1 && cell[0] == '"' && cell[end-1] == '"' {
				cell = unquote(cell[1:end-1], `"`, false)
			}
		}
		if r.cells = append(r.cells, cell); end == len(line) {
			return nil
		}
		line = line[end+1:]
	}
}

// macLines turns each \r into \n.
type macLines struct{ io.Reader }

func (r macLines) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	copy(b, bytes.ReplaceAll(b[:n], []byte("\r"), []byte("\n")))
	return n, err
}
