package tablefile

import (
	"bytes"
	"io"
	"strings"
)

// quoted reads a cell that begins with a quote, and also returns the rest of the line. It exists because encoding/csv cannot
// handle stray quotes (17" screen) or backslash escapes (\", as R writes): that package either fails, or silently reads the
// rest of the file as one cell.
func (r *textRows) quoted(line string) (cell, rest string, err error) {
	quote, first := line[:1], r.line
	var above strings.Builder // earlier lines of the cell
	for text := line[1:]; ; {
		end, escaped := r.closing(text, quote[0])
		switch {
		case end >= 0 && r.endsCell(text[end+1:]):
			return above.String() + unquote(text[:end], quote, escaped), text[end+1:], nil
		case end >= 0 && r.line == first && !strings.HasSuffix(text[:end], string(r.separator)):
			cell, rest = r.withInnerQuotes(line, end+2)
			return cell, rest, nil
		case end < 0:
			above.WriteString(unquote(text, quote, false) + "\n")
			if text, err = r.readLine(); err == nil {
				continue
			}
		}
		if err != nil && err != io.EOF {
			return "", "", err
		}
		return "", "", rowError("line %d: a quote (%s) is not closed properly: close it at the end of the cell, or delete it", first, quote)
	}
}

// opensMultilineCell reports whether rest, the end of a tab-separated line, opens a multi-line cell: its quote is closed on a
// later line, before the next tab.
func (r *textRows) opensMultilineCell(rest string) bool {
	if end, _ := r.findQuote(rest[1:], '"', false); end >= 0 || strings.Contains(rest, "\t") {
		return false
	}
	below, _ := r.buffer.Peek(4096)
	cell, _, _ := bytes.Cut(below, []byte("\t"))
	_, ends := r.findQuote(string(cell), '"', false)
	return ends
}

// closing returns the index of the closing quote, or -1. It assumes that inner quotes are doubled, and tries backslash
// escapes only if that fails, so that "C:\" is a complete cell.
func (r *textRows) closing(text string, quote byte) (end int, escaped bool) {
	end, ok := r.findQuote(text, quote, r.weka)
	if ok || r.weka {
		return end, r.weka
	}
	other, ok := r.findQuote(text, quote, true)
	if ok && end < 0 {
		below, err := r.buffer.Peek(4096)
		next, endsBelow := r.findQuote(string(below), quote, false)
		ok = !endsBelow && (next >= 0 || err != nil) // assume backslash escapes only if the cell cannot be a multi-line one
	}
	if ok {
		return other, true
	}
	return end, false
}

// findQuote returns the index of the first unescaped quote, or -1, and reports whether the cell ends there.
func (r *textRows) findQuote(text string, quote byte, escapes bool) (int, bool) {
	for i := 0; i < len(text); i++ {
		switch {
		case escapes && text[i] == '\\', text[i] == quote && i+1 < len(text) && text[i+1] == quote:
			i++
		case text[i] == quote:
			return i, r.endsCell(text[i+1:])
		}
	}
	return -1, false
}

// endsCell reports whether rest begins with a separator or the end of the line, ignoring white space.
func (r *textRows) endsCell(rest string) bool {
	next := strings.TrimLeft(rest, " \t\r")
	return next == "" || next[0] == '\n' || rune(next[0]) == r.separator || rune(rest[0]) == r.separator
}

// withInnerQuotes reads a cell with stray quotes, like `"a 17" screen"` or `"Best" app`. The search for the cell's end
// starts at line[from], just after the second quote.
func (r *textRows) withInnerQuotes(line string, from int) (cell, rest string) {
	for i := from; i < len(line); i++ {
		if line[i] != line[0] {
			continue
		}
		if rune(line[i-1]) == r.separator { // this quote opens the next cell
			break
		}
		if r.endsCell(line[i+1:]) {
			return line[1:i], line[i+1:]
		}
	}
	tail, _, _ := strings.Cut(line[from:], string(r.separator))
	return line[:from+len(tail)], line[from+len(tail):]
}

var unescape = strings.NewReplacer(`\"`, `"`, `\'`, `'`, `\\`, `\`, `\n`, "\n", `\r`, "", `\t`, "\t", `\%`, "%")

func unquote(text, quote string, escaped bool) string {
	if escaped {
		return unescape.Replace(text)
	}
	return strings.ReplaceAll(text, quote+quote, quote)
}
