package output

import (
	"bytes"
	"io"
	"io/fs"
	"regexp"

	"caucus/ml/modelfile"
)

// A Kind is a type of output. It recognises files by their content, including those of every earlier release.
type Kind struct {
	name    string // completes "FILE is not ..."
	matches func(io.Reader) bool
	Perm    fs.FileMode // permissions of a new file, before the umask
}

// The kinds of output.
var (
	Model         = Kind{"a trained model", byStart(modelfile.IsTrained), 0o666}
	Export        = Kind{"an exported model", byStart(modelfile.IsExport), 0o600}
	Pack          = Kind{"a packed team", byStart(modelfile.IsPack), 0o600}
	Scores        = Kind{"a saved leaderboard", byStart(scoresHeader.Match), 0o666}
	Report        = Kind{"an evaluation report", page("evaluation", evaluationTitle), 0o666}
	PrivacyReport = Kind{"a privacy report", page("privacy", privacyTitle), 0o600}

	// Predictions replace no file: they look like any other table, and users edit them.
	Predictions = Kind{"empty", func(io.Reader) bool { return false }, 0o666}
	// Resumed is for predictions whose rows the caller compares with the input before it appends more.
	Resumed = Kind{"predictions", func(io.Reader) bool { return true }, 0o666}
)

const byteOrderMark = "\ufeff"

// Table is the kind of a handed-out table. It replaces only a file with the same rows.
func Table(csv []byte) Kind {
	rows := bytes.TrimPrefix(csv, []byte(byteOrderMark))
	hasSameRows := func(r io.Reader) bool {
		old := readStart(r, len(byteOrderMark)+len(rows)+1)
		return bytes.Equal(bytes.TrimPrefix(old, []byte(byteOrderMark)), rows)
	}
	return Kind{"the same table", hasSameRows, 0o600}
}

var scoresHeader = regexp.MustCompile(`^\x{feff}?rank,name,model,\w+,tries,note\r?\n`)

// A saved HTML report that does not name its generator is recognised by its head and title.
const (
	reportHead      = `content="default-src 'none'; style-src 'unsafe-inline'">\s+<meta name="viewport"[^>]+>\s+`
	evaluationTitle = `How well [^<]+ is predicted|[^<]+ keeps as a test|A test that [^<]+`
	privacyTitle    = `What (leaves|is in) [^<]+`
)

func page(generator, title string) func(io.Reader) bool {
	current := `<meta name="generator" content="Caucus ` + generator + `">`
	return byStart(regexp.MustCompile(current + `|` + reportHead + `<title>(` + title + `)</title>`).Match)
}

func byStart(matches func(start []byte) bool) func(io.Reader) bool {
	return func(r io.Reader) bool { return matches(readStart(r, 4096)) }
}

func readStart(r io.Reader, size int) []byte {
	start, _ := io.ReadAll(io.LimitReader(r, int64(size))) // ignore the error: what cannot be read matches no kind
	return start
}
