package terminal

import (
	"fmt"
	"io"
	"os"
	"strings"
	"unicode"
)

// Data returns a writer for printing CSV or JSON to f. Unless f is a regular file, the output may reach a terminal, so the
// writer escapes control characters as JSON does, such as \u001b. Unlike Clean, it drops no characters.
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
