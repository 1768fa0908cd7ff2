package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
)

// Data returns the writer for CSV or JSON that may reach a terminal, also through a pipe. It spells out control
// characters as JSON does, such as \u001b. Unlike Clean, it loses nothing. A file gets all bytes as they are.
func Data(f *os.File) io.Writer {
	if info, err := f.Stat(); err == nil && info.Mode().IsRegular() {
		return f
	}
	return escaping{f}
}

type escaping struct{ to io.Writer }

func (e escaping) Write(p []byte) (int, error) {
	if _, err := io.WriteString(e.to, controls.Replace(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

var controls = func() *strings.Replacer {
	pairs := []string{"\r\n", "\r\n"}
	for r := range unicode.MaxLatin1 {
		if unicode.IsControl(r) && r != '\n' && r != '\t' {
			pairs = append(pairs, string(r), fmt.Sprintf(`\u%04x`, r))
		}
	}
	return strings.NewReplacer(pairs...)
}()
