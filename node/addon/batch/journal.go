package batch

import (
	"bytes"
	"encoding/json"
	"io"
	"os"
	"strings"

	"caucus/node/api"
)

// A journal has the rows to check of an unfinished run, one line of JSON each. The answers alone do not tell which
// these are, so --resume needs it.
type journal struct {
	file  *os.File
	lines *json.Decoder
	next  *api.Doubt // it is read, but belongs to a later row. Rows count from the beginning of the file.
	end   int64      // of the last line that was taken or added
}

func (s *scoring) journalPath() string { return s.Save + ".to-check.part" }

func (s *scoring) closeJournal() {
	if s.journal != nil {
		s.journal.file.Close()
		s.journal = nil
	}
}

func (s *scoring) removeJournal() {
	s.closeJournal()
	if s.Save != "" && isJournal(s.journalPath()) {
		os.Remove(s.journalPath())
	}
}

// isJournal reports whether a file is a journal, and not a file of the user that happens to have its name.
func isJournal(path string) bool {
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	const beginning = "\n{\"row\":"
	start, err := io.ReadAll(io.LimitReader(file, int64(len(beginning))))
	return err == nil && strings.HasPrefix(beginning, string(start))
}

func openJournal(path string, flags int) (*journal, error) {
	file, err := os.OpenFile(path, os.O_RDWR|flags, 0o666)
	if err != nil {
		return nil, err
	}
	return &journal{file: file, lines: json.NewDecoder(file)}, nil
}

// take returns the doubt of a row, or nil if its answer was clear. Rows must be asked for in their order.
func (j *journal) take(row int) *api.Doubt {
	if j.next == nil && j.lines.Decode(&j.next) != nil { // the end, or half a line
		j.next = nil
	}
	d := j.next
	if d == nil || d.Row != row {
		return nil
	}
	j.next, j.end = nil, j.lines.InputOffset()
	return d
}

// add writes the rows to check of a reply, in the place of all that was not taken. first is the row where it begins.
func (j *journal) add(first int, doubts []api.Doubt) error {
	var text bytes.Buffer
	for _, d := range doubts {
		line, _ := json.Marshal(api.Doubt{Row: first + d.Row, Sure: d.Sure}) // it came as JSON
		text.WriteString("\n" + string(line))
	}
	if err := j.file.Truncate(j.end); err != nil {
		return err
	}
	n, err := j.file.WriteAt(text.Bytes(), j.end)
	j.end += int64(n)
	return err
}
